package io.flotilla.registry.state;

import java.time.Instant;

/**
 * Where schema ids continue after a restart or a failover. The topic may be a snapshot or a lagging mirror, and clients and records still name the
 * ids that it lost. Those lie below the clock's floor, unless the registry gave more than one id a second on average.
 */
public final class IdFloor {
    /** The seconds since then fill half of the ids by 2059. */
    private static final long START_MS = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

    private static final int MIN_GAP = 1_000;
    private static final int GAP_RANGE = 100_000;

    private IdFloor() {}

    /** Returns the clock's floor at a time in milliseconds since the epoch. */
    public static long at(long nowMs) {
        return (nowMs - START_MS) / 1_000;
    }

    /** Returns the last id to skip. Ids that are ahead of the clock, such as imported ones, get a gap that differs between histories. */
    static int above(int highestId, long nowMs) {
        long gap = at(nowMs) > highestId ? at(nowMs) - highestId : MIN_GAP + nowMs % GAP_RANGE;
        return highestId + (int) Math.min(gap, (Integer.MAX_VALUE - highestId) / 2);
    }
}
