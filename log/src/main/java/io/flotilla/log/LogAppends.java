package io.flotilla.log;

import io.flotilla.log.model.Configuration;
import io.flotilla.log.read.TailChunk;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.RollRule;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Takes batches into a log: into memory at once, and to the disk in as few pieces as segments allow. Used on the log's loop
 * only.
 */
final class LogAppends {
    /** Batches received together are kept and written together, up to this many bytes. */
    private static final int MOST_CHUNK_BYTES = 1 << 20;

    private final PartitionLog log;
    private final BatchCursor cursor = new BatchCursor();
    private final RecordBatch view = new RecordBatch();

    LogAppends(PartitionLog log) {
        this.log = log;
    }

    /** Appends one batch, whose base offset and term it sets. Ownership passes. */
    void append(ByteBuf batch, int term, long nowMs) {
        view.wrap(batch, batch.readerIndex());
        view.setBaseOffset(log.state().endOffset());
        view.setPartitionLeaderEpoch(term);
        appendBatches(batch, nowMs, true, true);
    }

    /** Appends whole batches as they are. Ownership passes. See {@link PartitionLog#appendReplicated}. */
    void appendReplicated(ByteBuf batches, long nowMs, boolean awaited) {
        appendBatches(batches, nowMs, awaited, false);
    }

    private void appendBatches(ByteBuf batches, long nowMs, boolean awaited, boolean asLeader) {
        log.reads().beginAppend(asLeader, nowMs);
        LogState state = log.state();
        Run run = new Run(batches.readerIndex());
        long lastConfiguration = lastConfiguration();
        int rolls = 0;
        try {
            log.requireUsable();
            cursor.wrap(batches);
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                boolean roll = RollRule.shouldRoll(state, batch, log.config(), nowMs);
                if (roll || cursor.position() + batch.sizeInBytes() - run.start > MOST_CHUNK_BYTES) {
                    run.queue(batches);
                    if (roll) {
                        log.closeSegment();
                        if (++rolls == 1) {
                            log.takeSnapshot();
                        }
                    }
                    run = new Run(cursor.position());
                }
                state.append(batch, log.config(), nowMs);
                if (batch.isTransactional()) {
                    // A coordinator forgets a transaction once its markers are acknowledged.
                    log.writer().requireSync(state.lastIndex());
                } else if (batch.isRaftEntry() && state.manifest().isUsed()) {
                    // Objects are deleted once a log start commits, so it must survive a power loss.
                    log.writer().requireSync(state.lastIndex());
                }
                run.end = cursor.position() + batch.sizeInBytes();
            }
            if (cursor.position() != batches.writerIndex()) {
                throw new IllegalStateException("No whole batch at index " + (state.lastIndex() + 1));
            }
            if (rolls > 1) {
                // A snapshot lists every segment, so the later rolls share one.
                log.takeSnapshot();
            }
        } finally {
            run.queue(batches);
            batches.release();
            if (log.config().writeCaching() && lastConfiguration() > lastConfiguration) {
                // It counts once it is synced, which may else be much later.
                log.writer().steps().reportDone(log.generation(), log.lastIndex());
            }
            if (awaited) {
                log.writer().kickAfterTurn();
            } else {
                log.writer().kickLater();
            }
        }
    }

    private long lastConfiguration() {
        List<Configuration> all = log.state().configurations();
        return all.get(all.size() - 1).index();
    }

    /** Consecutive batches of a buffer that are kept and written as one piece. */
    private final class Run {
        private final LogState state = log.state();
        private final int start;
        private final long firstIndex = state.lastIndex() + 1;
        private final long position = state.active().size();
        private int end;

        Run(int start) {
            this.start = start;
            this.end = start;
        }

        void queue(ByteBuf batches) {
            if (end > start) {
                ByteBuf bytes = batches.retainedSlice(start, end - start);
                TailChunk chunk = log.tail().add(state.active(), position, bytes, firstIndex, state.lastIndex());
                log.writer().append(chunk, log.generation());
                log.reads()
                        .appended(
                                firstIndex,
                                state.active(),
                                position,
                                state.active().size());
            }
        }
    }
}
