package io.flotilla.broker.replica;

import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.NullMarked;

/**
 * The requests that wait on one replica. It holds the fetches that wait for records, and it times out or fails them together with the
 * waiting writes. Used on the replica's loop only.
 */
@NullMarked
public final class ReplicaWaiters {
    private final Replica replica;
    private final Shard shard;
    private final Backlog backlog;
    private final Waiters commits;
    private final MinInSync minInSync;

    /** Waiting fetches, by the high watermark that makes their record readable. */
    private final Waiters reads = new Waiters();

    /** Waiting {@code read_committed} fetches, by the last stable offset that makes their record readable. */
    private final Waiters stableReads = new Waiters();

    ReplicaWaiters(Replica replica, Shard shard, Backlog backlog, Waiters commits, MinInSync minInSync) {
        this.replica = replica;
        this.shard = shard;
        this.backlog = backlog;
        this.commits = commits;
        this.minInSync = minInSync;
    }

    /** Waits until the record at {@code offset} is committed. The wait fails if the term changes or the replica stops. */
    public void awaitRecord(long offset, long deadlineNanos, Waiters.Wait wait) {
        await(reads, replica.highWatermark(), offset, deadlineNanos, wait);
    }

    /** Waits like {@link #awaitRecord}, until the last stable offset is above {@code offset}. */
    public void awaitStableRecord(long offset, long deadlineNanos, Waiters.Wait wait) {
        await(stableReads, replica.lastStableOffset(), offset, deadlineNanos, wait);
    }

    private void await(Waiters waiters, long position, long offset, long deadlineNanos, Waiters.Wait wait) {
        if (!replica.isServing()) {
            wait.failed(replica.unavailable());
        } else if (offset < position) {
            wait.reached();
        } else {
            waiters.await(offset + 1, deadlineNanos, wait);
            shard.hasWaiters(replica);
        }
    }

    /** Completes the writes up to this commit index. */
    void completeWrites(long commitIndex) {
        commits.advance(commitIndex);
    }

    /** Completes the fetches whose records have become readable. */
    void completeReads() {
        reads.advance(replica.highWatermark());
        stableReads.advance(replica.lastStableOffset());
    }

    /**
     * Times out the waits that are past their deadline, and some writes earlier if other requests need their memory.
     *
     * @return whether any request still waits
     */
    boolean expire(long nowNanos, boolean budgetExhausted) {
        if (budgetExhausted && replica.heldBytes() > 0) {
            backlog.expireEarly(commits, nowNanos);
            minInSync.expireEarly(nowNanos);
        }
        boolean backlogged = backlog.expire();
        commits.expire(nowNanos);
        reads.expire(nowNanos);
        stableReads.expire(nowNanos);
        return minInSync.expire(nowNanos)
                || backlogged
                || !commits.isEmpty()
                || !reads.isEmpty()
                || !stableReads.isEmpty();
    }

    void failAll(ErrorCode error) {
        backlog.failAll(error);
        commits.failAll(error);
        minInSync.failAll(error);
        failReads(error);
    }

    void failReads(ErrorCode error) {
        reads.failAll(error);
        stableReads.failAll(error);
    }
}
