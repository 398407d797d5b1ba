package io.flotilla.broker.group.membership;

/**
 * Where a member stands after a heartbeat.
 *
 * @param assignmentChanged whether the member joined or its assignment differs from before, so that the response must carry it
 * @param waits whether the member waits for a target, or for others to give something up
 * @param groupIntervalMs the group's heartbeat interval
 */
public record Standing<T extends Comparable<T>>(
        Progress<T> progress, boolean assignmentChanged, boolean waits, int groupIntervalMs) {
    private static final int WAITING_INTERVAL_MS = 500;

    /** Returns this standing for a member that waits for something else. */
    public Standing<T> waiting() {
        return new Standing<>(progress, assignmentChanged, true, groupIntervalMs);
    }

    /**
     * Returns the interval to announce.
     *
     * @param mayHurry whether the client is known to bear a short one. librdkafka also uses the interval as the heartbeat's timeout, so
     *     it would never see an answer that takes longer
     */
    public int heartbeatIntervalMs(boolean mayHurry) {
        return waits && mayHurry ? Math.min(groupIntervalMs, WAITING_INTERVAL_MS) : groupIntervalMs;
    }
}
