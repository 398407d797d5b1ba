package io.flotilla.broker.replica;

import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.PartitionLog;
import io.flotilla.wire.frame.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Batches that wait, in order, while a leader holds as much unsynced or uncommitted data as it may, or hands over. Their requests stay unanswered, so
 * their connections stop reading and the producers slow down; the limits on requests therefore bound this queue. Only a stalled partition
 * refuses batches, because its producers would otherwise keep the request memory of all other partitions.
 *
 * <p>A batch in another codec than the topic's also waits here, while a worker recompresses it. That starts only when the batch is at the
 * front and there is capacity, so the others take no more memory than their requests. Lives on the replica's loop.
 */
@NullMarked
final class Backlog {
    /** A partition that commits nothing for so long is stalled, not busy. Kafka by default gives up on a follower after the same time. */
    static final long STALL_SECONDS = 30;

    /**
     * While the request budget is exhausted, a partition that makes no progress for so long has its idempotent producers retry. They lose
     * neither records nor their order, so this may be much shorter than {@link #STALL_SECONDS}.
     */
    static final long YIELD_SECONDS = 5;

    private static final int MAX_BATCHES_PER_TURN = 16;

    private final Replica replica;
    private final Shard shard;
    private final PartitionLog log;
    private final Queue<WaitingBatch> entries = new ArrayDeque<>(0);

    /** The sum of the entries' offsets. */
    private long offsets;

    /** When the partition last committed, or last appended a batch with no other one awaiting its commit. */
    private long progressNanos;

    /** Waits have ended early since the last commit, so the lack of waits is no sign of health. */
    private boolean yielded;

    private boolean drainScheduled;

    /** A worker has the first batches, and nothing is appended until it returns them. */
    private boolean recompressing;

    Backlog(Replica replica, Shard shard, PartitionLog log) {
        this.replica = replica;
        this.shard = shard;
        this.log = log;
        this.progressNanos = shard.clock().nanoTime();
    }

    /** Whether a leader has to {@linkplain #add add} the next batch here instead of appending it. */
    boolean mustWait() {
        return !entries.isEmpty() || isFull();
    }

    /** Whether a batch or marker of this producer waits here. */
    boolean holds(long producerId) {
        return !entries.isEmpty() && entries.stream().anyMatch(entry -> entry.producerId == producerId);
    }

    /** How many offsets the waiting batches will take. */
    long offsets() {
        return offsets;
    }

    void add(WaitingBatch batch) {
        entries.add(batch);
        offsets += batch.offsets;
        replica.hold(batch.bytes);
        shard.hasWaiters(replica);
    }

    void progressed() {
        progressNanos = shard.clock().nanoTime();
        yielded = false;
    }

    /** A batch is appended while no other awaits its commit. */
    void startWaiting() {
        if (!yielded) {
            progressed();
        }
    }

    /** The time of the last {@link #progressed}, which precedes every commit on a leader. */
    long progressNanos() {
        return progressNanos;
    }

    /** Meaningful only while batches wait, here or for their commit. */
    boolean isStalled() {
        return shard.clock().nanoTime() - progressNanos >= TimeUnit.SECONDS.toNanos(STALL_SECONDS);
    }

    /** Whether progress was {@link #YIELD_SECONDS} ago or longer. */
    static boolean mustYield(long progressNanos, long nowNanos) {
        return nowNanos - progressNanos >= TimeUnit.SECONDS.toNanos(YIELD_SECONDS);
    }

    /**
     * Appends waiting batches if there is capacity now. That takes a turn of its own: the group defers proposals made inside its callbacks,
     * so a batch's sequence number would be checked before the previous batch is in the log.
     */
    void resume() {
        if (!entries.isEmpty() && !drainScheduled && !recompressing && !isFull()) {
            drainScheduled = true;
            shard.loop().execute(this::drain);
        }
    }

    /** Refuses all waiting batches if the partition is stalled. Returns whether any still wait. */
    boolean expire() {
        if (!entries.isEmpty() && isFull() && isStalled()) {
            fail(entry -> true, stalledFor(STALL_SECONDS));
        }
        resume();
        return !entries.isEmpty();
    }

    /** Has idempotent producers retry if the partition makes no progress; see {@link #YIELD_SECONDS}. */
    void expireEarly(Waiters commits, long nowNanos) {
        if (!mustYield(progressNanos, nowNanos)) {
            return;
        }
        yielded |= !commits.isEmpty();
        commits.expireEarly();
        if (!entries.isEmpty() && isFull()) {
            fail(entry -> entry.idempotent, stalledFor(YIELD_SECONDS));
        }
    }

    private static ProduceResult stalledFor(long seconds) {
        return ProduceResult.failed(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "no progress for " + seconds + " s: a majority of replicas, or the leader's disk, is stalled");
    }

    void failAll(ErrorCode error) {
        yielded = false;
        if (!entries.isEmpty()) {
            fail(entry -> true, ProduceResult.failed(error, null));
        }
    }

    private void fail(Predicate<WaitingBatch> which, ProduceResult result) {
        List<WaitingBatch> failed = entries.stream().filter(which).toList();
        entries.removeIf(which);
        failed.forEach(this::uncount);
        failed.forEach(entry -> entry.fail(result));
    }

    private void uncount(WaitingBatch entry) {
        offsets -= entry.offsets;
        replica.hold(-entry.bytes);
    }

    /** Behind a slow disk each partition may still have one write under way, so the load of the others cannot starve it. */
    private boolean isFull() {
        boolean waitsForDisk = replica.directory().isBehind() && log.durableIndex() < log.lastIndex();
        return waitsForDisk
                || replica.group().core().isFull()
                || replica.group().core().isTransferring();
    }

    private void drain() {
        drainScheduled = false;
        for (int i = 0; i < MAX_BATCHES_PER_TURN && !entries.isEmpty() && !recompressing && !isFull(); i++) {
            if (entries.element().needsRecompression()) {
                recompressFirst();
                return;
            }
            WaitingBatch next = entries.remove();
            uncount(next);
            next.append(shard.clock().nanoTime());
        }
        resume();
    }

    private void recompressFirst() {
        List<WaitingBatch> first = entries.stream()
                .limit(Recompressor.MAX_BATCHES_PER_TASK)
                .filter(WaitingBatch::needsRecompression)
                .toList();
        List<ByteBuf> batches = first.stream().map(WaitingBatch::retain).toList();
        recompressing = true;
        replica.runOnWorker(() -> {
            List<Recompressor.Result> results = Recompressor.toTopicCodec(batches, replica);
            shard.loop().execute(() -> recompressed(first, results));
        });
    }

    private void recompressed(List<WaitingBatch> batches, List<Recompressor.Result> results) {
        for (int i = 0; i < results.size(); i++) {
            batches.get(i).recompressed(results.get(i));
        }
        recompressing = false;
        resume();
    }
}
