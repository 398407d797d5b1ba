package io.flotilla.broker.metrics;

import io.flotilla.broker.memory.MemoryPool;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** The series of each memory pool. They do not count toward {@code metrics.max.series}. Thread-safe. */
@NullMarked
public final class MemoryMetrics {
    private static final String PREFIX = "flotilla_memory_pool_";

    private final PrometheusRegistry registry;
    private volatile List<MemoryPool> pools = List.of();

    MemoryMetrics(PrometheusRegistry registry) {
        this.registry = registry;
        gauge("used_bytes", "Bytes that the pool holds", MemoryPool::usedBytes);
        gauge("limit_bytes", "Bytes that the pool may hold now", MemoryPool::limitBytes);
        counter("wait_seconds", "Time that users waited for the pool", pool -> pool.waitedNanos() / 1e9);
        counter("refusals", "Work that the pool refused", MemoryPool::refusals);
    }

    public void follow(List<MemoryPool> pools) {
        this.pools = pools;
    }

    private void gauge(String name, String help, ToDoubleFunction<MemoryPool> value) {
        GaugeWithCallback.builder()
                .name(PREFIX + name)
                .help(help)
                .labelNames("pool")
                .callback(series -> pools.forEach(pool -> series.call(value.applyAsDouble(pool), pool.name())))
                .register(registry);
    }

    private void counter(String name, String help, ToDoubleFunction<MemoryPool> value) {
        CounterWithCallback.builder()
                .name(PREFIX + name)
                .help(help)
                .labelNames("pool")
                .callback(series -> pools.forEach(pool -> series.call(value.applyAsDouble(pool), pool.name())))
                .register(registry);
    }
}
