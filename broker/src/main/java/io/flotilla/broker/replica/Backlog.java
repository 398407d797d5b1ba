package io.flotilla.broker.replica;

import io.flotilla.log.PartitionLog;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Batches that wait, in order, while a leader holds as much unsynced or uncommitted data as it may. Their requests stay unanswered, so
 * their connections stop reading and the producers slow down; the limits on requests therefore bound this queue. Only a stalled partition
 * refuses batches, because its producers would otherwise use up the request memory of all other partitions. Lives on the replica's loop.
 */
@NullMarked
final class Backlog {
    /** A partition that commits nothing for so long is stalled, not busy. Kafka by default gives up on a follower after the same time. */
    static final long STALL_SECONDS = 30;

    private static final int MAX_BATCHES_PER_TURN = 16;

    private record Entry(
            ByteBuf batch,
            long producerId,
            long offsets,
            long sinceNanos,
            LongConsumer append,
            Consumer<ProduceResult> done) {}

    private final Replica replica;
    private final Shard shard;
    private final PartitionLog log;
    private final Queue<Entry> entries = new ArrayDeque<>(0);

    /** The sum of the entries' offsets. */
    private long offsets;

    /** When the partition last committed, or last appended a batch with no other one awaiting its commit. */
    private long progressNanos;

    private boolean drainScheduled;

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
        return !entries.isEmpty() && entries.stream().anyMatch(entry -> entry.producerId() == producerId);
    }

    /** How many offsets the waiting batches will take. */
    long offsets() {
        return offsets;
    }

    /**
     * Queues a batch; ownership passes.
     *
     * @param append takes the batch back when its turn comes, and gets the nanoseconds that it waited
     * @param done gets the error if its turn never comes
     */
    void add(ByteBuf batch, LongConsumer append, Consumer<ProduceResult> done) {
        RecordBatch header = new RecordBatch().wrap(batch, batch.readerIndex());
        long count = header.offsetCount();
        entries.add(new Entry(batch, header.producerId(), count, shard.clock().nanoTime(), append, done));
        offsets += count;
        shard.hasWaiters(replica);
    }

    void progressed() {
        progressNanos = shard.clock().nanoTime();
    }

    /** The time of the last {@link #progressed}, which precedes every commit on a leader. */
    long progressNanos() {
        return progressNanos;
    }

    /** Meaningful only while batches wait, here or for their commit. */
    boolean isStalled() {
        return shard.clock().nanoTime() - progressNanos >= TimeUnit.SECONDS.toNanos(STALL_SECONDS);
    }

    /**
     * Appends waiting batches if there is capacity now. That takes a turn of its own: the group defers proposals made inside its callbacks,
     * so a batch's sequence number would be checked before the previous batch is in the log.
     */
    void resume() {
        if (!entries.isEmpty() && !drainScheduled && !isFull()) {
            drainScheduled = true;
            shard.loop().execute(this::drain);
        }
    }

    /** Refuses all waiting batches if the partition is stalled. Returns whether any still wait. */
    boolean expire() {
        if (!entries.isEmpty() && isFull() && isStalled()) {
            failAll(ProduceResult.failed(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "no progress for " + STALL_SECONDS
                            + " s: a majority of replicas, or the leader's disk, is stalled"));
        }
        resume();
        return !entries.isEmpty();
    }

    void failAll(ErrorCode error) {
        if (!entries.isEmpty()) {
            failAll(ProduceResult.failed(error, null));
        }
    }

    private void failAll(ProduceResult result) {
        List<Entry> failed = List.copyOf(entries);
        entries.clear();
        offsets = 0;
        for (Entry entry : failed) {
            entry.batch().release();
            entry.done().accept(result);
        }
    }

    /** Behind a slow disk each partition may still have one write under way, so the load of the others cannot starve it. */
    private boolean isFull() {
        boolean waitsForDisk = replica.directory().isBehind() && log.durableIndex() < log.lastIndex();
        return waitsForDisk || replica.group().core().isFull();
    }

    private void drain() {
        drainScheduled = false;
        for (int i = 0; i < MAX_BATCHES_PER_TURN && !entries.isEmpty() && !isFull(); i++) {
            Entry next = entries.remove();
            offsets -= next.offsets();
            next.append().accept(shard.clock().nanoTime() - next.sinceNanos());
        }
        resume();
    }
}
