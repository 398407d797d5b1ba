package io.flotilla.broker.coordinator;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays a partition's log into a new machine, one chunk a turn so that the loop's other work goes on. Ends at the log
 * end of the moment it began: what a leader has in its log then either becomes committed or the leader falls.
 */
final class Loader {
    /** Small, as many partitions may be loaded on one loop, by a process that has just started and is slow. */
    private static final int CHUNK_BYTES = 128 << 10;

    /** How long to wait before reading again what could not be read. */
    private static final long RETRY_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Loader.class);

    private final String name;
    private final LedPartition partition;
    private final StateMachine machine;
    private final Consumer<RuntimeException> done;
    private final long end;
    private final Replay replay;
    private boolean reading;
    private boolean finished;

    /** @param done called once on the partition's loop, with null, or with why the log's contents are unreadable or do not fit */
    Loader(String name, LedPartition partition, StateMachine machine, Consumer<RuntimeException> done) {
        this.name = name;
        this.partition = partition;
        this.machine = machine;
        this.replay = new Replay(machine::replay, machine::replayPending, machine::replayMarker);
        this.done = done;
        this.end = partition.logEndOffset();
    }

    /** Goes on from where it is; called at the start and whenever more may have been committed. */
    void resume() {
        if (finished || reading || !hasCaughtUp()) {
            return;
        }
        replay.skipTo(partition.logStartOffset()); // retention may have moved on
        if (replay.next() >= end) {
            complete();
        } else if (replay.next() < partition.highWatermark()) {
            reading = true;
            partition.readCommitted(replay.next(), CHUNK_BYTES).whenComplete(this::arrived);
        }
    }

    /** Gives the machine a step for the records that it has put off, and schedules the next. */
    private boolean hasCaughtUp() {
        try {
            if (!machine.continueReplay()) {
                return true;
            }
            partition.loop().schedule(this::resume, 0);
        } catch (RuntimeException e) {
            finish(e);
        }
        return false;
    }

    /** Stops without calling anybody. */
    void cancel() {
        finished = true;
    }

    private void arrived(ByteBuf chunk, Throwable failure) {
        reading = false;
        if (failure != null) {
            if (!finished) {
                LOG.warn("{}: reading at offset {} failed; retrying: {}", name, replay.next(), failure.toString());
                partition.loop().schedule(this::resume, RETRY_MS);
            }
            return;
        }
        if (finished) {
            chunk.release();
            return;
        }
        try {
            // Decoding small fields from an array saves a third of the load, far more than the copy costs.
            replay.take(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(chunk)));
        } catch (RuntimeException e) {
            finish(e);
            return;
        } finally {
            chunk.release();
        }
        HeapAccount account = machine.heapAccount();
        if (account != null && account.bytes() > 0 && account.memory().loadableBytes() < 0) {
            finish(new HeapFullException());
            return;
        }
        partition.loop().schedule(this::resume, 0); // a mere task would run before what the sockets have
    }

    private void complete() {
        try {
            machine.checkComplete(end);
        } catch (IllegalStateException e) {
            finish(e);
            return;
        }
        finish(null);
    }

    private void finish(RuntimeException failure) {
        if (!finished) {
            finished = true;
            done.accept(failure);
        }
    }
}
