package io.flotilla.broker.replica;

import io.flotilla.broker.config.Durability;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code min.insync.replicas} where it asks for more than a majority: refuses {@code acks=all} batches while too few replicas
 * are in sync, and delays the answer to a committed batch until enough replicas hold it. Used on the replica's loop only.
 */
@NullMarked
final class MinInSync {
    /** After an election or a membership change, healthy followers get this long to join the in-sync replicas. */
    private static final long JOIN_NANOS = 1_000_000_000L;

    private final Replica replica;
    private final Shard shard;

    /** Producers whose batches are committed and lack copies, by the index of the batch. */
    private final Waiters waiting = new Waiters();

    private int replicationFactor = Integer.MAX_VALUE;
    private int required = 1;
    private long changedNanos;

    /** Since when producers have waited without an advance of the copies; valid only while {@link #lagging}. */
    private long laggingSinceNanos;

    private boolean lagging;

    /** See {@link Replica#awaitMajorityOfVoters}. */
    private boolean awaitsVoters;

    MinInSync(Replica replica, Shard shard) {
        this.replica = replica;
        this.shard = shard;
    }

    void setReplicationFactor(int factor) {
        replicationFactor = factor;
        configure();
    }

    /** Passes the topic's settings to the Raft group. */
    void configure() {
        Durability settings = replica.config().durability();
        required = Math.min(settings.minInSyncReplicas(), replicationFactor);
        replica.group().configureInSync(required, TimeUnit.MILLISECONDS.toNanos(settings.maxLagMs()));
    }

    /** The leader or the voters changed. */
    void membersChanged() {
        changedNanos = shard.clock().nanoTime();
    }

    void awaitMajorityOfVoters() {
        awaitsVoters = true;
    }

    /** Returns the answer for a batch that must not be appended, or null if it may be. */
    @Nullable
    ProduceResult refusal(Acks acks, boolean isFromProducer) {
        awaitsVoters =
                awaitsVoters && replica.group().core().configuration().voters().size() <= replicationFactor / 2;
        if (awaitsVoters && isFromProducer) {
            return ProduceResult.failed(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    replica.name() + " waits for its replicas to rejoin after a restore");
        }
        if (acks != Acks.ALL || !lacksReplicas()) {
            return null;
        }
        return ProduceResult.failed(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "the in-sync replicas of %s are %s, and min.insync.replicas requires %d"
                        .formatted(replica.name(), inSync(), required));
    }

    /** A full follower would leave the in-sync replicas with the next batch. */
    private NodeSet inSync() {
        NodeSet inSync = replica.group().core().inSyncReplicas();
        NodeSet full = replica.group().fullFollowers();
        return full.isEmpty() ? inSync : inSync.minus(full);
    }

    private boolean lacksReplicas() {
        RaftGroup group = replica.group();
        if (!group.core().requiresMoreThanMajority() || inSync().size() >= required) {
            return false;
        }
        return shard.clock().nanoTime() - changedNanos > JOIN_NANOS || group.votersOnLiveBrokers() < required;
    }

    /** Returns a callback that passes the result of a commit to {@code done} once enough replicas hold the batch. */
    Consumer<ProduceResult> afterCopies(ByteBuf batch, long deadlineNanos, Consumer<ProduceResult> done) {
        if (!replica.group().core().requiresMoreThanMajority()) {
            return done;
        }
        int bytes = batch.readableBytes();
        boolean idempotent = new RecordBatch().wrap(batch, batch.readerIndex()).hasProducerId();
        return result -> await(result, bytes, idempotent, deadlineNanos, done);
    }

    private void await(
            ProduceResult result, int bytes, boolean idempotent, long deadlineNanos, Consumer<ProduceResult> done) {
        // Replicas hold whole batches, so the first record stands for all.
        long index = result.error() == ErrorCode.NONE ? replica.log().indexOf(result.baseOffset()) : 0;
        if (index <= replica.group().core().copiedIndex()) {
            done.accept(result);
            return;
        }
        if (!lagging) {
            lagging = true;
            laggingSinceNanos = shard.clock().nanoTime();
        }
        waiting.await(index, deadlineNanos, new ProduceWait(replica, bytes, idempotent) {
            @Override
            void ended(ErrorCode error) {
                done.accept(error == ErrorCode.NONE ? result : ProduceResult.failed(error, null));
            }
        });
        shard.hasWaiters(replica);
    }

    /** Enough replicas hold the log up to this index. */
    void copied(long index) {
        waiting.advance(index);
        lagging = !waiting.isEmpty();
        if (lagging) {
            laggingSinceNanos = shard.clock().nanoTime();
        }
    }

    /** Has idempotent producers retry if the copies make no progress; see {@link Backlog#YIELD_SECONDS}. */
    void expireEarly(long nowNanos) {
        if (lagging && Backlog.mustYield(laggingSinceNanos, nowNanos)) {
            waiting.expireEarly();
        }
    }

    /** Fails the waits that timed out or that too few replicas are left for; returns whether any remain. */
    boolean expire(long nowNanos) {
        if (!waiting.isEmpty() && lacksReplicas()) {
            waiting.failAll(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        }
        waiting.expire(nowNanos);
        return !waiting.isEmpty();
    }

    void failAll(ErrorCode error) {
        waiting.failAll(error);
    }
}
