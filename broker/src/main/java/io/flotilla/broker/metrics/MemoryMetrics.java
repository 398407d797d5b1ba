package io.flotilla.broker.metrics;

import io.flotilla.broker.memory.DirectMemory;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool.Area;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** The series of each memory pool, and of direct memory as a whole. They do not count toward {@code metrics.max.series}. Thread-safe. */
@NullMarked
public final class MemoryMetrics {
    private static final String PREFIX = "flotilla_memory_pool_";

    private final PrometheusRegistry registry;
    private volatile MemoryPlan plan = new MemoryPlan(0, 0, () -> 0);
    private volatile List<MemoryPool> pools = List.of();

    MemoryMetrics(PrometheusRegistry registry) {
        this.registry = registry;
        gauge("used_bytes", "Bytes that the pool holds", MemoryPool::usedBytes);
        gauge("limit_bytes", "Bytes that the pool may hold now", MemoryPool::limitBytes);
        counter("wait_seconds", "Time that users waited for the pool", pool -> pool.waitedNanos() / 1e9);
        counter("refusals", "Work that the pool refused", MemoryPool::refusals);
        GaugeWithCallback.builder()
                .name("flotilla_memory_direct_live_bytes")
                .help("Direct memory in buffers that are not released")
                .callback(series -> series.call((double) DirectMemory.liveBytes()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("flotilla_memory_direct_counted_bytes")
                .help("Direct memory that the pools count")
                .callback(series -> series.call((double) plan.usedBytes(Area.DIRECT)))
                .register(registry);
        CounterWithCallback.builder()
                .name("flotilla_memory_direct_failures")
                .help("Buffers for which there was no direct memory")
                .callback(series -> series.call((double) plan.direct().failures()))
                .register(registry);
    }

    public void follow(MemoryPlan memory) {
        plan = memory;
        pools = memory.pools();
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
