package io.flotilla.broker.replica.produce;

import io.flotilla.broker.env.LogThrottle;
import io.flotilla.log.PartitionLog;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps idempotent producers from using up the heap. Each client that comes and goes leaves one in every partition that it wrote to, for
 * as long as {@code producer.id.expiration.ms}. Where that makes too many they are forgotten sooner, in all partitions alike: first those
 * that were silent for longest, which have nothing left to repeat.
 */
public final class ProducerLimit {
    // Operators set levels by this name, which the class had before it moved.
    private static final Logger LOG = LoggerFactory.getLogger("io.flotilla.broker.replica.ProducerLimit");

    /** Producers take this part of the heap at most. */
    private static final int HEAP_SHARE = 4;

    /** What one takes in one partition, as measured, with its last batch and its place in the table. */
    private static final int PRODUCER_BYTES = 200;

    private static final long LONGEST_SILENCE_MS = 24L * 3600 * 1000;
    /** Who wrote since then may be about to repeat a batch. */
    private static final long SHORTEST_SILENCE_MS = 1_000;

    private final long most;
    private final LogThrottle logThrottle;

    /** @param most producers that all logs together may remember */
    public ProducerLimit(long most, LogThrottle logThrottle) {
        this.most = most;
        this.logThrottle = logThrottle;
    }

    /** How many there is room for in this process. */
    public static long ofHeap() {
        return Runtime.getRuntime().maxMemory() / HEAP_SHARE / PRODUCER_BYTES;
    }

    public boolean isExceededBy(long producers) {
        return producers > most;
    }

    /** Has these logs forget producers as long as they remember too many. */
    public void enforce(List<PartitionLog> logs, long nowMs) {
        long before = known(logs);
        long silentMs = LONGEST_SILENCE_MS;
        for (long known = before; known > most && silentMs > SHORTEST_SILENCE_MS; known = known(logs)) {
            silentMs /= 2;
            for (PartitionLog log : logs) {
                log.retention().forgetProducers(nowMs, silentMs);
            }
        }
        if (before > most) {
            logThrottle.log(
                    LOG.atWarn(),
                    "{} idempotent producers are too many for this heap: expiring those that have been idle for {} s",
                    before,
                    silentMs / 1000);
        }
    }

    private static long known(List<PartitionLog> logs) {
        return logs.stream().mapToLong(log -> log.producers().size()).sum();
    }
}
