package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.ClippedFrame;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.StoreOutage;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records that match a query in a range of offsets, with one fetch. For one thread.
 *
 * @param keep how many matches a window holds: the first of a forward query, the last of a backward one
 * @param fetchBytes how much a window reads, as stored and decompressed; its last batch may exceed that
 * @param stable the last stable offset
 */
@NullMarked
record WindowReader(
        KafkaClient client,
        TopicDirectory directory,
        TopicPartition partition,
        RecordQuery query,
        int keep,
        int fetchBytes,
        long stable) {
    /** The records exist, so a broker takes this time only to read them from remote storage. */
    private static final int WAIT_MS = 1_000;

    /**
     * The result of one fetch.
     *
     * @param found in the order of offsets
     * @param began the first offset that was examined
     * @param reached the first offset that was not examined; greater than {@code began}
     * @param usedBytes the size of the batches that were examined, decompressed
     * @param bytes what the fetch cost, including batches beyond the window
     */
    record Window(List<Found> found, long began, long reached, long usedBytes, long bytes) {}

    /**
     * Reads from an offset toward an exclusive end.
     *
     * @param floor at most {@code from}; the first batch's records from this offset on are examined too, since they come anyway
     */
    Window read(long floor, long from, long to) {
        return new Walk(floor, from, to, null).run();
    }

    /** Hands the matches to a visitor instead of keeping them, and returns the first offset that it did not examine. */
    long visit(long from, long to, RecordScan.Visitor visitor) {
        return new Walk(from, from, to, visitor).run().reached();
    }

    /** The progress through one response. */
    private final class Walk {
        private final RecordMatcher matcher = new RecordMatcher(partition, query);
        private final Deque<Supplier<Found>> found = new ArrayDeque<>();
        private final PartitionReader reader = new PartitionReader(client, directory, partition);
        private final long from;
        private final long to;
        private final RecordScan.@Nullable Visitor visitor;
        private final FetchResponse.Partition fetched;
        private final AbortedBatches aborted;

        /** Null below the last stable offset. */
        private final @Nullable UnstableOutcomes unstable;

        private long began;
        private long reached;
        private long usedBytes;

        /** The offset at which the walk ended within a batch; negative while it goes on. */
        private long stoppedAt = -1;

        /** When the first record had been examined, which may have loaded a schema. */
        private @Nullable Long startNanos;

        /** The outcome of the batch that is examined. */
        private Supplier<Outcome> outcome = () -> Outcome.COMMITTED;

        Walk(long floor, long from, long to, RecordScan.@Nullable Visitor visitor) {
            this.from = from;
            this.to = to;
            this.visitor = visitor;
            this.began = floor;
            this.reached = from;
            // Brokers name the aborted transactions only to read_committed readers, and still send their records.
            Isolation isolation = from < stable ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
            this.fetched = reader.fetch(from, isolation, Math.min(WAIT_MS, client.timeoutMs() / 2), fetchBytes);
            this.aborted = new AbortedBatches(fetched);
            this.unstable = from < stable ? null : new UnstableOutcomes(reader, fetched);
        }

        Window run() {
            reader.forEachBatch(fetched, this::visit);
            if (reached == from && stoppedAt < 0) {
                // Taking this for a gap would skip records.
                throw ClientException.of(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "reading " + partition,
                        StoreOutage.explain(client, directory, partition, from).orElse("no records came in time"));
            }
            int size = fetched.records() == null ? 0 : fetched.records().readableBytes();
            long bytes = Math.max(usedBytes, size > RecordBrowser.MAX_BATCH_BYTES ? ClippedFrame.HEAD_BYTES : size);
            return new Window(found.stream().map(Supplier::get).toList(), began, reached, usedBytes, bytes);
        }

        /** Examines a batch, and says whether to go on. */
        private boolean visit(RecordBatch batch) {
            if (reached == from) {
                began = Math.max(began, Math.min(from, batch.baseOffset()));
            }
            boolean isAborted = aborted.hides(batch);
            boolean hidden = batch.isControl() || (isAborted && query.isolation() == Isolation.READ_COMMITTED);
            if (!hidden && batch.baseOffset() < to) {
                outcome = isAborted ? () -> Outcome.ABORTED : outcomeOf(batch);
                examine(batch);
            }
            reached = Math.min(to, stoppedAt >= 0 ? stoppedAt : Math.max(reached, batch.nextOffset()));
            return reached < to && stoppedAt < 0 && usedBytes < fetchBytes;
        }

        /** Finding it may cost requests, so that waits until a record is returned. */
        private Supplier<Outcome> outcomeOf(RecordBatch batch) {
            UnstableOutcomes outcomes = unstable;
            if (outcomes == null || !batch.isTransactional()) {
                return () -> Outcome.COMMITTED;
            }
            long producerId = batch.producerId();
            long offset = batch.baseOffset();
            return () -> outcomes.of(producerId, offset);
        }

        private void examine(RecordBatch batch) {
            if (batch.sizeInBytes() > RecordBrowser.MAX_BATCH_BYTES) {
                skip(batch);
            } else if (batch.compression() == Compression.NONE) {
                usedBytes += batch.sizeInBytes();
                examine(new RecordCursor().wrap(batch));
            } else {
                examineCompressed(batch);
            }
        }

        private void examineCompressed(RecordBatch batch) {
            ByteBuf body;
            try {
                body = batch.compression()
                        .decompress(
                                batch.buffer(),
                                batch.recordsPosition(),
                                batch.recordsSizeInBytes(),
                                RecordBrowser.MAX_BATCH_BYTES);
            } catch (InvalidBatchException e) {
                if (e.fault() != BatchFault.DECOMPRESSED_TOO_LARGE) {
                    throw ClientException.fatal("reading " + partition + ": " + e.getMessage());
                }
                usedBytes += RecordBrowser.MAX_BATCH_BYTES;
                skip(batch);
                return;
            }
            try {
                usedBytes += body.readableBytes();
                examine(new RecordCursor().wrap(batch, body));
            } finally {
                body.release();
            }
        }

        private void examine(RecordCursor records) {
            while (stoppedAt < 0 && records.next() == RecordCursor.Step.RECORD && records.offset() < to) {
                if (records.offset() >= began && ((matcher.matches(records) && !take(records)) || isOverdue())) {
                    stoppedAt = records.offset() + 1;
                }
            }
            if (records.problem() != null) {
                throw ClientException.fatal("reading " + partition + ": a record is corrupt: " + records.problem());
            }
        }

        /** A costly filter must not hold the thread for a whole fetch. */
        private boolean isOverdue() {
            long now = System.nanoTime();
            if (startNanos == null) {
                startNanos = now;
            }
            return TimeUnit.NANOSECONDS.toMillis(now - startNanos) > query.maxMillis();
        }

        /** Says whether to go on. */
        private boolean take(RecordCursor record) {
            if (visitor == null) {
                return add(matcher.preview(record, outcome));
            }
            return record.headerCount() > RecordMatcher.MAX_HEADERS
                    ? visitor.skipped(record.offset(), record.offset() + 1)
                    : visitor.record(
                            new Record(
                                    record.offset(),
                                    record.timestamp(),
                                    record.key(),
                                    record.value(),
                                    record.headers()),
                            outcome.get());
        }

        private void skip(RecordBatch batch) {
            Found oversized = new Found.Oversized(
                    partition.partition(),
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.maxTimestamp(),
                    batch.sizeInBytes());
            if (!(visitor == null ? add(() -> oversized) : visitor.skipped(batch.baseOffset(), batch.nextOffset()))) {
                stoppedAt = batch.nextOffset();
            }
        }

        /** Says whether to go on. */
        private boolean add(Supplier<Found> one) {
            if (found.size() == keep) {
                found.removeFirst();
            }
            found.addLast(one);
            return !query.isForward() || found.size() < keep;
        }
    }
}
