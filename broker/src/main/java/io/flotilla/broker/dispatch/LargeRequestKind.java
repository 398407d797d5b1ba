package io.flotilla.broker.dispatch;

import io.flotilla.broker.request.Route;
import org.jspecify.annotations.NullMarked;

/**
 * Large requests take turns, because together they would fill the heap. Each kind has its own turns, so a request that waits, such as a
 * long poll, delays no other kind.
 */
@NullMarked
enum LargeRequestKind {
    READ(1),

    /** A consumer of very many partitions sends these all the time, and each may wait for records. */
    FETCH(16),

    /** Waits for a rebalance. */
    JOIN(1),

    PRODUCE(4),

    /** The other writes to partitions, most of them through a coordinator. */
    PARTITION_WRITE(4),

    /** The metadata leader answers these. */
    METADATA(2),

    /** The sender holds a turn of {@link #METADATA}. With shared turns, two brokers could wait for each other. */
    FORWARD(2);

    private final int maxRunning;

    LargeRequestKind(int maxRunning) {
        this.maxRunning = maxRunning;
    }

    static LargeRequestKind of(Route route) {
        if (route.onController()) {
            return METADATA;
        }
        return switch (route.api()) {
            case FETCH, SHARE_FETCH -> FETCH;
            case JOIN_GROUP -> JOIN;
            case PRODUCE -> PRODUCE;
            case WRITE_TXN_MARKERS,
                    OFFSET_COMMIT,
                    TXN_OFFSET_COMMIT,
                    ALTER_SHARE_GROUP_OFFSETS,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT -> PARTITION_WRITE;
            case FORWARD -> FORWARD;
            default -> READ;
        };
    }

    int maxRunning() {
        return maxRunning;
    }

    /** Whether a partition's loop must process all elements in one step. */
    boolean isWrite() {
        return this == JOIN || this == METADATA || waitsForPartitions();
    }

    /** Whether one stalled partition can hold up a request, while other requests of its kind could finish. */
    boolean waitsForPartitions() {
        return this == PRODUCE || this == PARTITION_WRITE;
    }
}
