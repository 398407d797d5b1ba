package io.flotilla.wire.fetched;

import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.ConvertingCursor;
import io.flotilla.wire.record.FieldSink;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordProbe;
import io.flotilla.wire.record.RecordReader;
import io.flotilla.wire.record.TimestampType;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Reduces fetched records to a digest of each field: the first 64 bits of SHA-256 over a secret and the field. Without the secret,
 * nobody can compute the digest of a guess. Decompresses, so it must not run on an event loop. For one thread.
 */
public final class RecordDigests {
    public static final int ABORTED = 1;
    public static final int NO_KEY = 2;
    public static final int NO_VALUE = 4;
    public static final int LOG_APPEND_TIME = 8;

    static final int MAX_PAGE_RECORDS = 50_000;
    private static final int MAX_PAGE_BYTES = 32 << 20;
    private static final int SECRET_BYTES = 16;
    private static final int FETCH_BYTES = 1 << 20;

    /** Only a read from tiered storage waits, and Kafka 3.6 and 3.7 abandon it after this time. */
    private static final int FETCH_WAIT_MS = 5_000;

    private static final byte READ_COMMITTED = 1;

    private enum Field {
        TIMESTAMP,
        KEY,
        VALUE,
        HEADERS
    }

    private final MessageDigest sha = sha256();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private final byte[] secret;
    private final long shift;
    private long pageBytes;

    /** The digests of all records from the offset that was asked for up to {@code nextOffset}, in order. */
    public record Page(List<Digest> digests, long nextOffset) {}

    /** @param scope names the partition; digests of different scopes are unrelated */
    public RecordDigests(byte[] secret, String scope) {
        this(secret, scope, 0);
    }

    /** @param shift gives the fields of a record the digests that they would have at an offset that is higher by this much */
    public RecordDigests(byte[] secret, String scope, long shift) {
        this.shift = shift;
        sha.update(secret);
        this.secret = Arrays.copyOf(sha.digest(scope.getBytes(StandardCharsets.UTF_8)), SECRET_BYTES);
    }

    /** Returns the request whose answer {@link #of} takes. */
    public static FetchRequest fetch(String topic, UUID topicId, int partition, long offset) {
        FetchRequest.Partition wanted = FetchRequest.Partition.builder()
                .partition(partition)
                .fetchOffset(offset)
                .partitionMaxBytes(FETCH_BYTES)
                .build();
        return FetchRequest.builder()
                .maxWaitMs(FETCH_WAIT_MS)
                .minBytes(1)
                .maxBytes(FETCH_BYTES)
                .isolationLevel(READ_COMMITTED)
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic(topic)
                        .topicId(topicId)
                        .partitions(List.of(wanted))
                        .build()))
                .build();
    }

    /**
     * Digests the records of a {@code read_committed} fetch from offset {@code from}, below {@code limit}. A page has limits, so it may
     * end before the fetched records do.
     *
     * @throws InvalidBatchException if the first batch is corrupt; a later one ends the page
     */
    public Page of(FetchResponse.Partition fetched, long from, long limit) {
        List<Digest> digests = new ArrayList<>();
        AbortedBatches aborted = new AbortedBatches(fetched);
        ConvertingCursor cursor =
                new ConvertingCursor(fetched.records() == null ? Unpooled.EMPTY_BUFFER : fetched.records());
        long next = from;
        pageBytes = 0;
        while (next < limit && digests.size() < MAX_PAGE_RECORDS && pageBytes < MAX_PAGE_BYTES) {

            int before = digests.size();
            try {
                if (!cursor.next()) {
                    break;
                }
                next = add(cursor.batch(), aborted.hides(cursor.batch()), next, limit, digests);
            } catch (InvalidBatchException e) {
                if (next == from) {
                    throw e;
                }
                return new Page(digests.subList(0, before), next);
            }
        }
        return new Page(digests, next);
    }

    /** Returns the offset up to which the batch is digested. */
    private long add(RecordBatch batch, boolean aborted, long from, long limit, List<Digest> digests) {
        if (!batch.isCrcValid()) {
            throw new InvalidBatchException(BatchFault.CRC_MISMATCH, "the batch fails its CRC");
        }
        if (!batch.isControl() && batch.recordCount() > 0) {
            int flags = (aborted ? ABORTED : 0)
                    | (batch.timestampType() == TimestampType.LOG_APPEND_TIME ? LOG_APPEND_TIME : 0);
            try (RecordReader record = new RecordReader(batch)) {
                while (digests.size() < MAX_PAGE_RECORDS && record.next()) {
                    if (record.offset() >= from && record.offset() < limit) {
                        digests.add(new RecordDigest(record, flags).read());
                    }
                }
            }
        }
        return digests.size() == MAX_PAGE_RECORDS
                ? digests.getLast().offset() + 1
                : Math.max(from, Math.min(batch.nextOffset(), limit));
    }

    /** Digests the fields of one record as they stream by. All headers share one digest. */
    private final class RecordDigest implements FieldSink {
        private final RecordReader record;
        private final Map<Field, Long> results = new EnumMap<>(Field.class);
        private Field current = Field.TIMESTAMP;
        private int flags;

        RecordDigest(RecordReader record, int batchFlags) {
            this.record = record;
            this.flags = batchFlags;
        }

        Digest read() {
            // A malformed record may have left a digest unfinished.
            sha.reset();
            start(Field.TIMESTAMP, record.offset() + shift);
            update(record.timestamp());
            record.readFields(this);
            moveTo(Field.HEADERS);
            return new Digest(
                    record.offset(),
                    (byte) flags,
                    result(Field.TIMESTAMP),
                    result(Field.KEY),
                    result(Field.VALUE),
                    finish());
        }

        @Override
        public void begin(RecordProbe.Field field, int length) {
            switch (field) {
                case KEY -> {
                    moveTo(Field.KEY);
                    flags |= length < 0 ? NO_KEY : 0;
                }
                case VALUE -> {
                    moveTo(Field.VALUE);
                    flags |= length < 0 ? NO_VALUE : 0;
                }
                case HEADER_NAME, HEADER_VALUE -> moveTo(Field.HEADERS);
            }
            update(length);
        }

        @Override
        public void accept(byte[] bytes, int offset, int length) {
            pageBytes += length;
            sha.update(bytes, offset, length);
        }

        private void moveTo(Field next) {
            if (next != current) {
                results.put(current, finish());
                current = next;
                start(next, next == Field.KEY ? 0 : record.offset() + shift);
            }
        }

        private long result(Field field) {
            return Objects.requireNonNull(results.get(field));
        }
    }

    private void start(Field field, long offset) {
        sha.update(secret);
        sha.update((byte) field.name().charAt(0));
        update(offset);
    }

    private void update(long value) {
        sha.update(number.putLong(0, value).array());
    }

    private long finish() {
        return ByteBuffer.wrap(sha.digest()).getLong();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
