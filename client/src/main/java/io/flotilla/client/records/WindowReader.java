package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.ClippedFrame;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the records that match a query in a range of offsets, with one fetch. For one thread.
 *
 * @param keep how many matches a window holds: the first of a forward query, the last of a backward one
 * @param fetchBytes how much a window reads, as stored and decompressed; its last batch may exceed that
 */
@NullMarked
record WindowReader(
        KafkaClient client,
        TopicDirectory directory,
        TopicPartition partition,
        RecordQuery query,
        int keep,
        int fetchBytes) {
    /** The records exist, so a broker takes this time only to read them from remote storage. */
    private static final int WAIT_MS = 1_000;

    /**
     * The result of one fetch.
     *
     * @param found in the order of offsets
     * @param reached the first offset that was not examined; greater than the window's first
     * @param usedBytes the size of the batches that were examined, decompressed
     * @param bytes what the fetch cost, including batches beyond the window
     */
    record Window(List<Found> found, long reached, long usedBytes, long bytes) {}

    /** Reads from an offset toward an exclusive end. */
    Window read(long from, long to) {
        FetchResponse.Partition fetched = fetch(from);
        ByteBuf records = fetched.records();
        Walk walk = new Walk(from, to, new AbortedBatches(fetched));
        int size = records == null ? 0 : records.readableBytes();
        if (records != null && size > RecordBrowser.MAX_BATCH_BYTES) {
            // It may be clipped, so only its header counts.
            walk.visit(new RecordBatch().wrap(records, records.readerIndex()));
            return walk.result(ClippedFrame.HEAD_BYTES);
        }
        FetchedBatches.forEach(partition, records, walk::visit);
        return walk.result(size);
    }

    private FetchResponse.Partition fetch(long offset) {
        FetchRequest request = FetchRequest.builder()
                .maxWaitMs(Math.min(WAIT_MS, client.timeoutMs() / 2))
                .minBytes(1)
                .maxBytes(fetchBytes)
                .isolationLevel(query.isolation().code())
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic(partition.topic())
                        .topicId(directory.id(partition.topic()))
                        .partitions(List.of(FetchRequest.Partition.builder()
                                .partition(partition.partition())
                                .fetchOffset(offset)
                                .partitionMaxBytes(fetchBytes)
                                .build()))
                        .build()))
                .build();
        int maxBytes = RecordBrowser.MAX_BATCH_BYTES + ClippedFrame.HEAD_BYTES;
        FetchResponse response =
                client.callClipped(directory.leader(partition), request, FetchResponse.class, maxBytes);
        String doing = "reading " + partition;
        ClientException.check(response.errorCode(), doing, null);
        if (response.responses().isEmpty()) {
            throw ClientException.of(ErrorCode.REQUEST_TIMED_OUT, doing, "a quota delays this user");
        }
        FetchResponse.Partition fetched =
                response.responses().get(0).partitions().get(0);
        if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            // Retention was faster. The next page begins at the new start.
            throw ClientException.of(ErrorCode.OFFSET_NOT_AVAILABLE, doing, "offset " + offset + " was just deleted");
        }
        client.check(fetched.errorCode(), doing, null, Operation.READ.onTopic(partition.topic()));
        return fetched;
    }

    /** The progress through one response. */
    private final class Walk {
        private final RecordMatcher matcher = new RecordMatcher(partition, query);
        private final Deque<Supplier<Found>> found = new ArrayDeque<>();
        private final long from;
        private final long to;
        private final AbortedBatches aborted;
        private long reached;
        private long afterLastFound;
        private long usedBytes;

        Walk(long from, long to, AbortedBatches aborted) {
            this.from = from;
            this.to = to;
            this.aborted = aborted;
            this.reached = from;
        }

        /** Examines a batch, and says whether to go on. */
        boolean visit(RecordBatch batch) {
            if (!aborted.hides(batch) && batch.baseOffset() < to) {
                examine(batch);
            }
            reached = Math.min(to, isFull() ? afterLastFound : Math.max(reached, batch.nextOffset()));
            return reached < to && !isFull() && usedBytes < fetchBytes;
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
            while (!isFull() && records.next() == RecordCursor.Step.RECORD && records.offset() < to) {
                if (records.offset() >= from && matcher.matches(records)) {
                    add(matcher.preview(records), records.offset() + 1);
                }
            }
            if (records.problem() != null) {
                throw ClientException.fatal("reading " + partition + ": a record is corrupt: " + records.problem());
            }
        }

        private void skip(RecordBatch batch) {
            Found oversized = new Found.Oversized(
                    partition.partition(),
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.maxTimestamp(),
                    batch.sizeInBytes());
            add(() -> oversized, oversized.nextOffset());
        }

        private void add(Supplier<Found> one, long nextOffset) {
            afterLastFound = nextOffset;
            if (found.size() == keep) {
                found.removeFirst();
            }
            found.addLast(one);
        }

        private boolean isFull() {
            return query.isForward() && found.size() == keep;
        }

        Window result(long fetchedBytes) {
            if (reached == from) {
                // Taking this for a gap would skip records.
                throw ClientException.of(
                        ErrorCode.REQUEST_TIMED_OUT, "reading " + partition, "no records came in time");
            }
            return new Window(
                    found.stream().map(Supplier::get).toList(), reached, usedBytes, Math.max(usedBytes, fetchedBytes));
        }
    }
}
