package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.CoordinatorException;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the state of share partitions for their leaders. Thread-safe; futures complete on any thread.
 *
 * <p>The store retries by itself for some seconds. After that, futures fail with a {@link CoordinatorException}:
 *
 * <ul>
 *   <li>FENCED_LEADER_EPOCH: the partition has a leader of a later term.
 *   <li>FENCED_STATE_EPOCH: an administrator reset or deleted the state, or a later read took it over.
 *   <li>GROUP_ID_NOT_FOUND: there is no state to read, and no share group with members to create it for.
 *   <li>UNKNOWN_TOPIC_OR_PARTITION: the topic was deleted.
 *   <li>COORDINATOR_NOT_AVAILABLE: no answer came. A write may have taken effect, or may do so until the next read.
 * </ul>
 */
public interface ShareStateStore {
    /**
     * Reads the committed state and makes the caller its only writer: every earlier {@link Writer} of the key is fenced, with its writes
     * in flight.
     *
     * @param term in which this broker leads the data partition
     */
    CompletableFuture<Loaded> read(ShareKey key, int term);

    /** A state as it was read, {@link ShareState#UNSTARTED} for a new one, and the right to replace it. */
    record Loaded(ShareState state, Writer writer) {}

    /** Replaces the state of one share partition. */
    interface Writer {
        /**
         * Replaces the whole state, and completes once that is committed. Call it again only after it has completed. After a failure
         * the writer is useless: drop the state in memory and read again.
         *
         * <p>Nobody announces a reset or a deletion. To learn of one, as when a group's first session opens, write the unchanged state.
         */
        CompletableFuture<Void> write(ShareState state);
    }
}
