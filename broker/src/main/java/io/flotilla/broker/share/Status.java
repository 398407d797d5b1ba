package io.flotilla.broker.share;

import io.flotilla.broker.sharestate.DeliveryState;

/**
 * What a share partition knows about a record.
 *
 * @param deliveries how often it was acquired
 * @param cohort how many records were first delivered together with it, itself included; 0 before that
 * @param member who holds its lock; empty unless it is acquired
 * @param timeNanos when its lock expires if it is acquired, when its wait began if it is waiting, and otherwise 0
 * @param storage whether the end of its last delivery is committed
 */
record Status(State state, int deliveries, long cohort, String member, long timeNanos, Storage storage) {
    static final Status NEW = stored(State.AVAILABLE, 0, 0);

    /** Finished records keep no history, so that all neighbours merge into one range. */
    static final Status FINISHED = stored(State.FINISHED, 0, 0);

    enum State {
        AVAILABLE(DeliveryState.AVAILABLE),
        ACQUIRED(DeliveryState.AVAILABLE),
        /** Becomes available when its {@link Backoff} ends. */
        WAITING(DeliveryState.AVAILABLE),
        /** Out of deliveries by a limit that may be stale. */
        AT_LIMIT(DeliveryState.AVAILABLE),
        /** Waits for the dead-letter topic because a consumer rejected it. */
        REJECTED(DeliveryState.ARCHIVING),
        /**
         * Waits for its dead letter because it ran out of deliveries. It is stored as available, so that the next leader cannot take it
         * for a rejected record and discard it.
         */
        EXHAUSTED(DeliveryState.AVAILABLE),
        FINISHED(DeliveryState.ARCHIVED);

        private final DeliveryState stored;

        State(DeliveryState stored) {
            this.stored = stored;
        }

        DeliveryState stored() {
            return stored;
        }
    }

    enum Storage {
        UNWRITTEN,
        WRITING,
        COMMITTED
    }

    static Status stored(State state, int deliveries, long cohort) {
        return new Status(state, deliveries, cohort, "", 0, Storage.COMMITTED);
    }

    /** A record goes out again only when its release is committed; otherwise a failover could forget a delivery. */
    boolean isAcquirable() {
        return state == State.AVAILABLE && storage == Storage.COMMITTED;
    }

    boolean awaitsDelivery() {
        return state == State.AVAILABLE || state == State.WAITING;
    }

    boolean isDeadLetter() {
        return (state == State.REJECTED || state == State.EXHAUSTED) && storage == Storage.COMMITTED;
    }

    boolean isAtLimit() {
        return state == State.AT_LIMIT && storage == Storage.COMMITTED;
    }

    /** Whether the group's configuration decides what happens next. */
    boolean isUndeliverable() {
        return state == State.AT_LIMIT || state == State.REJECTED || state == State.EXHAUSTED;
    }

    boolean isHeldBy(String memberId) {
        return state == State.ACQUIRED && member.equals(memberId);
    }

    /** Starts a delivery. {@code firstCohort} applies only to the first one. */
    Status acquired(String memberId, long deadline, long firstCohort) {
        return new Status(
                State.ACQUIRED, deliveries + 1, deliveries == 0 ? firstCohort : cohort, memberId, deadline, storage);
    }

    Status renewed(long deadline) {
        return new Status(state, deliveries, cohort, member, deadline, storage);
    }

    /** Ends a delivery without finishing the record. */
    Status unlocked(State next) {
        return new Status(next, deliveries, cohort, "", 0, Storage.UNWRITTEN);
    }

    Status waitingSince(long nowNanos) {
        return new Status(State.WAITING, deliveries, cohort, "", nowNanos, storage);
    }

    Status due() {
        return new Status(State.AVAILABLE, deliveries, cohort, "", 0, storage);
    }

    Status with(Storage next) {
        return new Status(state, deliveries, cohort, member, timeNanos, next);
    }
}
