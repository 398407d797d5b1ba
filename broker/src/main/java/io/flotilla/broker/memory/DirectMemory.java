package io.flotilla.broker.memory;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What really happens in direct memory, whatever the pools count. Users of buffers survive a failed allocation, often silently, so
 * this is the one place that reports it. Thread-safe.
 */
public final class DirectMemory {
    /** How long the health check remembers a failed allocation. */
    public static final int REPORTED_MINUTES = 10;

    public static final String REMEDY = "Raise -XX:MaxDirectMemorySize in FLOTILLA_OPTS or the heap, or lower the"
            + " memory.*.max.bytes and queued.max.request.bytes that you set.";

    private static final Logger LOG = LoggerFactory.getLogger(DirectMemory.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private final AtomicLong failures = new AtomicLong();
    private volatile long failedNanos;
    private volatile long loggedNanos;

    DirectMemory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the bytes of this process's buffers that are not released, without the allocator's free space. */
    public static long liveBytes() {
        return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    }

    /** Returns an allocator whose buffers come from the given one, and whose failures count here. */
    public ByteBufAllocator watch(ByteBufAllocator allocator) {
        return new Watched(allocator);
    }

    /** Returns how many allocations have failed. */
    public long failures() {
        return failures.get();
    }

    /** Returns whether an allocation has failed within {@link #REPORTED_MINUTES}. */
    public boolean hasRunOut() {
        return failures.get() > 0 && nanoTime.getAsLong() - failedNanos < TimeUnit.MINUTES.toNanos(REPORTED_MINUTES);
    }

    private void failed(OutOfMemoryError error) {
        long nowNanos = nanoTime.getAsLong();
        failedNanos = nowNanos;
        if (failures.getAndIncrement() == 0 || nowNanos - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = nowNanos;
            LOG.error("The broker ran out of direct memory: {}. {}", error.getMessage(), REMEDY);
        }
    }

    private final class Watched extends AbstractByteBufAllocator {
        private final ByteBufAllocator allocator;

        Watched(ByteBufAllocator allocator) {
            super(true);
            this.allocator = allocator;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return allocator.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            try {
                return allocator.directBuffer(initialCapacity, maxCapacity);
            } catch (OutOfMemoryError e) {
                failed(e);
                throw e;
            }
        }

        @Override
        public boolean isDirectBufferPooled() {
            return allocator.isDirectBufferPooled();
        }
    }
}
