package io.flotilla.broker.replica;

import io.flotilla.broker.sharestate.ShareStateStore;

/**
 * What a replica's promises to clients hang on, each one line. Not a setting: {@link #SERVING} is what runs. They are methods of
 * an object so that tests can break one at a time and prove that the checkers notice; nothing outside this package can.
 */
public class ServingRules {
    /** The rules as they must be. */
    public static final ServingRules SERVING = new ServingRules();

    ServingRules() {}

    /** Where reading ends: nobody sees what is not committed. */
    long readable(long highWatermark, long logEndOffset) {
        return highWatermark;
    }

    /** A batch is acknowledged once its last index is committed. */
    boolean mayAcknowledge(long lastIndex, long committedIndex) {
        return lastIndex <= committedIndex;
    }

    /** A batch that is there already is acknowledged no earlier than the first time. */
    boolean mayAcknowledgeAgain(long lastIndex, long committedIndex) {
        return lastIndex <= committedIndex;
    }

    /** A leader announces the end of its term as well as its in-sync replicas. */
    boolean announces(boolean leads) {
        return true;
    }

    /** A producer's batch must follow on its last one (KIP-98). */
    boolean checksSequences() {
        return true;
    }

    /** A batch opens a transaction only if no marker has ended that transaction since the coordinator was asked (KAFKA-14884). */
    boolean checksLateBatches() {
        return true;
    }

    /** Where {@code read_committed} ends: at the first record of an undecided transaction. */
    long lastStableOffset(long stable, long highWatermark) {
        return stable;
    }

    /** A follower sends its consumers back when the leader orders it to. */
    boolean redirectsConsumers(boolean ordered) {
        return ordered;
    }

    /** A holder without a known position holds every record. */
    long unknownHolderPosition() {
        return 0;
    }

    /** A cluster is founded only once all of its first voters have said that they are empty. */
    public boolean mayFound(int emptyVoters, int voters) {
        return emptyVoters == voters;
    }

    /** Where share partitions write: an acknowledgement is answered once this store has committed it. */
    public ShareStateStore shareStore(ShareStateStore store) {
        return store;
    }

    /** The followers on one disk hold no more received entries than the memory plan gives them. */
    public long followerBytes(long plannedBytes) {
        return plannedBytes;
    }
}
