package io.flotilla.broker.metrics;

import io.netty.buffer.PooledByteBufAllocator;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.function.LongSupplier;

/** The JVM and the process: Prometheus' standard metrics, and a few under names of our own. */
final class JvmMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private JvmMetrics() {}

    static void register(PrometheusRegistry registry) {
        // One by one: the complete set keeps the registry forever and adds a listener to every garbage collection.
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
        ProcessMetrics.builder().register(registry);
        ownNames(registry);
    }

    private static void ownNames(PrometheusRegistry registry) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        gauge(
                registry,
                "jvm_heap_used_bytes",
                "Heap in use",
                () -> memory.getHeapMemoryUsage().getUsed());
        gauge(
                registry,
                "jvm_heap_max_bytes",
                "Most heap the process may use",
                () -> memory.getHeapMemoryUsage().getMax());
        gauge(
                registry,
                "jvm_pooled_direct_bytes",
                "Memory outside the heap held by the network's buffer pool",
                () -> PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory());
        gauge(
                registry,
                "jvm_pooled_heap_bytes",
                "Heap held by the network's buffer pool",
                () -> PooledByteBufAllocator.DEFAULT.metric().usedHeapMemory());
        gauge(
                registry,
                "jvm_threads",
                "Threads",
                () -> ManagementFactory.getThreadMXBean().getThreadCount());
        collections(registry);
    }

    private static void collections(PrometheusRegistry registry) {
        CounterWithCallback.builder()
                .name("jvm_gc_collections")
                .help("Garbage collections, by collector")
                .labelNames("gc")
                .callback(callback -> {
                    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
                        callback.call(gc.getCollectionCount(), gc.getName());
                    }
                })
                .register(registry);
        CounterWithCallback.builder()
                .name("jvm_gc_seconds")
                .help("Time spent in garbage collection, by collector")
                .labelNames("gc")
                .callback(callback -> {
                    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
                        callback.call(gc.getCollectionTime() / MILLIS_PER_SECOND, gc.getName());
                    }
                })
                .register(registry);
    }

    private static void gauge(PrometheusRegistry registry, String name, String help, LongSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsLong()))
                .register(registry);
    }
}
