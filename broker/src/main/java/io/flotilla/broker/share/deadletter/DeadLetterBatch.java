package io.flotilla.broker.share.deadletter;

import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordCopy;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.record.RecordReader;
import io.flotilla.wire.text.Uuids;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds one batch from the first of a list of dead letters, as many as fit. Used once; not thread-safe. */
final class DeadLetterBatch implements AutoCloseable {
    /** Only its first letter makes a batch larger than this, so that letters take little heap however well their jobs compress. */
    private static final int USUAL_MAX_BYTES = 1 << 20;

    /** Bounds the lengths and deltas of one record. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    /** Bounds the two lengths of one header. */
    private static final int HEADER_OVERHEAD_BYTES = 10;

    private final RecordBatchBuilder builder = new RecordBatchBuilder(new UnpooledByteBufAllocator(false))
            .producer(RecordBatch.NO_PRODUCER_ID, DeadLetterHeaders.BROKER_EPOCH, RecordBatch.NO_SEQUENCE);
    private final Origin origin;
    private final List<DeadLetter> letters;
    private final int maxBytes;
    private final boolean compacted;
    private final long nowMs;
    private boolean full;
    private boolean omitsGone;
    private int omitted;
    private boolean notices;

    /** What letters hold besides their headers. */
    enum Content {
        COPY,
        POINTER,
        /** A pointer that a redrive passes over, because the built-in topic has the copy. */
        NOTICE
    }

    /** The share partition that gave up on the records. */
    record Origin(String groupId, String topic, UUID topicId, int partition) {}

    /**
     * What is known of a letter's record.
     *
     * @param copy the whole record, or null if the letter only points to it
     */
    private record Original(String checksum, @Nullable Record copy) {}

    /** The letters are in the order of their offsets. {@code maxBytes} and {@code compacted} describe the dead-letter topic. */
    DeadLetterBatch(Origin origin, List<DeadLetter> letters, int maxBytes, boolean compacted, long nowMs) {
        this.origin = origin;
        this.letters = letters;
        this.maxBytes = maxBytes;
        this.compacted = compacted;
        this.nowMs = nowMs;
    }

    /** Call it before adding letters. */
    void markAsNotices() {
        notices = true;
    }

    void compress() {
        builder.compression(Compression.GZIP);
    }

    /** From now on, leaves out the letters whose records are gone. */
    void omitGone() {
        omitsGone = true;
    }

    /** Adds the letters below an offset, whose records are gone or unreadable. */
    void addBelow(long offset) {
        while (isNextBelow(offset)) {
            if (omitsGone) {
                omitted++;
            } else {
                add(null);
            }
        }
    }

    /**
     * Adds the letters up to the end of the source's batches, with the checksums of their records, and copies if asked.
     *
     * @param maxCopyBytes the heap that one copy may take
     * @throws LetterTooLargeException if the first letter is too large for that, or for the topic
     */
    void addFrom(ByteBuf source, boolean copy, long maxCopyBytes) {
        BatchCursor cursor = new BatchCursor().wrap(source);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (batch.recordCount() > 0 && isNextBelow(batch.nextOffset())) {
                try (RecordReader record = new RecordReader(batch)) {
                    while (isNextBelow(batch.nextOffset()) && record.next()) {
                        addThrough(record, copy, maxCopyBytes);
                    }
                } catch (InvalidBatchException e) {
                    if (copy) {
                        throw e;
                    }
                }
            }
            addBelow(batch.nextOffset());
        }
    }

    private void addThrough(RecordReader record, boolean copy, long maxCopyBytes) {
        addBelow(record.offset());
        if (!isNextBelow(record.offset() + 1)) {
            return;
        }
        DeadLetterHeaders.Checksum checksum = new DeadLetterHeaders.Checksum(record.timestamp());
        RecordCopy fields = new RecordCopy(maxCopyBytes);
        record.readFields(copy ? checksum.and(fields) : checksum);
        if (copy && !fields.isWhole()) {
            endBefore("a copy of its record takes more than " + maxCopyBytes + " bytes of heap; add heap");
        } else {
            add(new Original(checksum.text(), copy ? fields.toRecord(record.offset(), record.timestamp()) : null));
        }
    }

    private boolean isNextBelow(long offset) {
        return !full && count() < letters.size() && letters.get(count()).offset() < offset;
    }

    private void add(@Nullable Original original) {
        Record copy = original == null ? null : original.copy();
        ByteBuf key = copy == null ? null : copy.key();
        ByteBuf value = copy == null ? null : copy.value();
        List<RecordHeader> headers = headers(original);
        long size =
                builder.sizeInBytes() + RECORD_OVERHEAD_BYTES + size(key == null ? standInKey() : key) + size(value);
        for (RecordHeader header : headers) {
            size += HEADER_OVERHEAD_BYTES + ByteBufUtil.utf8Bytes(header.key()) + size(header.value());
        }
        if (size <= (count() == 0 ? maxBytes : Math.min(maxBytes, USUAL_MAX_BYTES))) {
            append(key, value, headers);
        } else {
            endBefore("it needs a max.message.bytes and segment.bytes of " + size + " or more in that topic");
        }
    }

    /** Leaves the next letter to the next batch, or refuses it if it does not even fit alone. A partial copy could not return its job. */
    private void endBefore(String problem) {
        if (count() == 0) {
            throw new LetterTooLargeException(problem);
        }
        full = true;
    }

    private void append(@Nullable ByteBuf key, @Nullable ByteBuf value, List<RecordHeader> headers) {
        if (key == null && compacted) {
            // Without a value the letter would be a tombstone, which compaction removes.
            builder.append(nowMs, standInKey(), value == null ? Unpooled.EMPTY_BUFFER : value, headers);
        } else {
            builder.append(nowMs, key, value, headers);
        }
    }

    /** A compacted topic refuses a record without a key, so there the next letter gets one that no other letter has. */
    private @Nullable ByteBuf standInKey() {
        if (!compacted) {
            return null;
        }
        String key = origin.groupId() + ":" + origin.topic() + ":" + origin.partition() + ":"
                + letters.get(count()).offset();
        return Unpooled.wrappedBuffer(key.getBytes(StandardCharsets.UTF_8));
    }

    private static long size(@Nullable ByteBuf bytes) {
        return bytes == null ? 0 : bytes.readableBytes();
    }

    private List<RecordHeader> headers(@Nullable Original original) {
        List<RecordHeader> headers = new ArrayList<>(kafkaHeaders(letters.get(count())));
        headers.add(RecordHeader.of(DeadLetterHeaders.TOPIC_ID, Uuids.text(origin.topicId())));
        if (notices) {
            headers.add(RecordHeader.of(
                    DeadLetterHeaders.KEPT_IN,
                    BuiltInDeadLetterTopic.of(origin.topic(), origin.groupId()).name()));
        }
        if (original != null) {
            headers.add(RecordHeader.of(DeadLetterHeaders.CHECKSUM, original.checksum()));
        }
        Record copy = original == null ? null : original.copy();
        if (copy != null) {
            headers.add(RecordHeader.of(
                    DeadLetterHeaders.HEADER_COUNT,
                    Integer.toString(copy.headers().size())));
            for (RecordHeader header : copy.headers()) {
                headers.add(new RecordHeader(DeadLetterHeaders.COPY_PREFIX + header.key(), header.value()));
            }
        }
        return headers;
    }

    private List<RecordHeader> kafkaHeaders(DeadLetter letter) {
        return List.of(
                RecordHeader.of(DeadLetterHeaders.TOPIC, origin.topic()),
                RecordHeader.of(DeadLetterHeaders.PARTITION, Integer.toString(origin.partition())),
                RecordHeader.of(DeadLetterHeaders.OFFSET, Long.toString(letter.offset())),
                RecordHeader.of(DeadLetterHeaders.GROUP, origin.groupId()),
                RecordHeader.of(DeadLetterHeaders.DELIVERY_COUNT, Integer.toString(letter.deliveries())),
                // Kafka's words, for tools that tell the two causes apart by them.
                RecordHeader.of(
                        DeadLetterHeaders.MESSAGE,
                        letter.rejected()
                                ? "Offset rejected by client."
                                : "Offset delivery count exceeded the threshold."));
    }

    /** Returns how many letters it holds or has left out. */
    int count() {
        return builder.recordCount() + omitted;
    }

    int omitted() {
        return omitted;
    }

    /** Returns the batch in a plain array, which need not be released: a peer link does that, but a local handler does not. */
    ByteBuf build() {
        ByteBuf batch = builder.build();
        byte[] bytes = ByteBufUtil.getBytes(batch);
        batch.release();
        return Unpooled.wrappedBuffer(bytes);
    }

    @Override
    public void close() {
        builder.close();
    }
}
