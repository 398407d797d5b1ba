package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.memory.MemoryPool;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how much the fetches from one source broker ask for, and how long they wait. No record is copied before its whole response
 * has arrived, so a slow line gets small fetches.
 */
final class FetchSizer {
    private static final long TARGET_RESPONSE_MS = 2_000;
    private static final int MAX_BYTES = 64 << 20;
    private static final int PARTITION_BYTES = 1 << 20;
    private static final int PARTITION_BYTES_WHEN_SHORT = 128 << 10;
    private static final int MIN_WAIT_MS = 5;

    /** Kafka 3.6 and 3.7 abandon a read from tiered storage when the wait ends. Local records come at once, whatever the wait. */
    private static final int BACKLOG_WAIT_MS = 5_000;

    /**
     * The limits of one fetch.
     *
     * @param caughtUpBytes for a partition that has caught up; it rarely changes, because a session must repeat the partition then
     * @param backlogBytes for any other partition
     */
    record Limits(int maxWaitMs, int minBytes, int maxBytes, int caughtUpBytes, int backlogBytes) {}

    private final LinkTraffic traffic;
    private final MemoryPool memory;
    private final int maxWaitMs;
    private final int minBytes;
    private final int maxBytes;
    private final @Nullable Integer partitionBytes;

    /** What arrives within {@link #TARGET_RESPONSE_MS}, but at least {@link #PARTITION_BYTES}. */
    private long lineBytes = PARTITION_BYTES;

    FetchSizer(ListenerSettings link, LinkTraffic traffic, MemoryPool memory) {
        this.traffic = traffic;
        this.memory = memory;
        this.maxWaitMs = link.get(ClientProperties.FETCH_MAX_WAIT_MS);
        this.minBytes = link.get(ClientProperties.FETCH_MIN_BYTES);
        this.maxBytes = Math.min(link.get(ClientProperties.FETCH_MAX_BYTES), MAX_BYTES);
        this.partitionBytes = link.get(ClientProperties.PARTITION_FETCH_BYTES);
    }

    /** @param othersReadyMs when a partition that this fetch leaves out may want the connection */
    Limits limits(List<MirrorPartition> partitions, long othersReadyMs, boolean shortOfMemory) {
        boolean whole = partitions.stream().anyMatch(MirrorPartition::needsSingleFetch);
        int bytes = traffic.fetchBytes(whole ? maxBytes : (int) Math.min(maxBytes, Math.min(lineBytes, memoryBytes())));
        int backlogs =
                (int) partitions.stream().filter(each -> !each.isCaughtUp()).count();
        int caughtUpBytes = partitionBytes(0, shortOfMemory);
        int backlogBytes = partitionBytes(bytes / Math.max(1, backlogs), shortOfMemory);
        if (partitions.stream().anyMatch(MirrorPartition::isBehind)) {
            return new Limits(Math.max(maxWaitMs, BACKLOG_WAIT_MS), 1, bytes, caughtUpBytes, backlogBytes);
        }
        int waitMs = (int) Math.max(MIN_WAIT_MS, Math.min(maxWaitMs, othersReadyMs));
        return new Limits(waitMs, Math.max(1, minBytes), bytes, caughtUpBytes, backlogBytes);
    }

    /** Leaves half of the free memory to other connections. A full pool slows a copy, but never stops it. */
    private long memoryBytes() {
        return Math.max(PARTITION_BYTES, (memory.limitBytes() - memory.usedBytes()) / 2);
    }

    private int partitionBytes(int share, boolean shortOfMemory) {
        int bytes = partitionBytes != null ? partitionBytes : Math.max(PARTITION_BYTES, share);
        return shortOfMemory ? Math.min(bytes, PARTITION_BYTES_WHEN_SHORT) : bytes;
    }

    void received(long bytes, long elapsedMs) {
        // The time of a small response is mostly the wait for its records.
        if (bytes >= PARTITION_BYTES / 2) {
            lineBytes = Math.max(PARTITION_BYTES, bytes * TARGET_RESPONSE_MS / Math.max(1, elapsedMs));
        }
    }

    void failed() {
        lineBytes = PARTITION_BYTES;
    }
}
