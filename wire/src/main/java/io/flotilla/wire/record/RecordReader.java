package io.flotilla.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.record.RecordProbe.Field;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the records of a stored batch front to back through a fixed window, so that no size or number of records, fields or headers
 * decides how much memory it takes. {@link #next} reads a record's offset and timestamp. The caller may then read its fields once, or
 * skip them unchecked. {@link RecordCursor} describes the layout.
 *
 * <p>Methods throw {@link InvalidBatchException} when they reach bytes that are malformed or do not decompress. Decompresses, so it must
 * not run on an event loop. Not thread-safe.
 */
@NullMarked
public final class RecordReader implements AutoCloseable {
    /** Below {@link Integer#MAX_VALUE}, so that no position overflows. No broker accepts a batch that is larger. */
    private static final int MAX_DECOMPRESSED_BYTES = Integer.MAX_VALUE - 1;

    private static final int MAX_WINDOW_BYTES = 32 << 10;
    private static final int MIN_WINDOW_BYTES = 256;

    /** A small compressed batch gets a window of so many times its size. */
    private static final int LIKELY_RATIO = 4;

    /** A longer header name goes to a sink as it is, even if it is not valid UTF-8. */
    private static final int MAX_DECODED_NAME_BYTES = 64 << 10;

    private static final int MAX_VARINT_BYTES = 5;
    private static final int MAX_VARLONG_BYTES = 10;

    private final RecordStream stream;
    private final byte[] window;
    private final int count;
    private final long baseOffset;
    private final long baseTimestamp;
    private final boolean logAppendTime;

    /** The window holds the bytes from this position up to {@link #windowEnd}. */
    private int windowStart;

    private int windowEnd;

    /** Of the next byte, in the decompressed records; never above {@link #recordEnd}. */
    private int position;

    private int recordEnd;
    private int fieldsStart = -1;
    private int index = -1;
    private byte attributes;
    private long timestampDelta;
    private int offsetDelta;
    private byte[] name = new byte[0];

    /** Opens a batch of any size. Its buffer must stay valid until the reader is closed. */
    public RecordReader(RecordBatch batch) {
        this(batch, MAX_DECOMPRESSED_BYTES);
    }

    /** Opens a batch, and fails with {@link BatchFault#DECOMPRESSED_TOO_LARGE} once it has decompressed more than the limit. */
    public RecordReader(RecordBatch batch, int maxDecompressedBytes) {
        boolean compressed = batch.compression() != Compression.NONE;
        long likelyBytes = (long) batch.recordsSizeInBytes() * (compressed ? LIKELY_RATIO : 1);
        this.window = new byte[(int) Math.max(MIN_WINDOW_BYTES, Math.min(MAX_WINDOW_BYTES, likelyBytes))];
        this.count = batch.recordCount();
        this.baseOffset = batch.baseOffset();
        this.logAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        this.baseTimestamp = logAppendTime ? batch.maxTimestamp() : batch.baseTimestamp();
        this.stream = new RecordStream(batch, compressed ? maxDecompressedBytes : MAX_DECOMPRESSED_BYTES, window);
    }

    /** Moves to the next record; returns false after the last. */
    public boolean next() {
        position = recordEnd;
        if (index + 1 >= count) {
            if (!stream.endsAt(position)) {
                throw malformed("bytes left after the last record");
            }
            return false;
        }
        index++;
        recordEnd = MAX_DECOMPRESSED_BYTES;
        int length = readVarint();
        if (length < 0 || length > recordEnd - position) {
            throw malformed("record length beyond the batch");
        }
        recordEnd = position + length;
        attributes = readByte();
        long raw = readUnsigned(MAX_VARLONG_BYTES);
        timestampDelta = (raw >>> 1) ^ -(raw & 1);
        offsetDelta = readVarint();
        fieldsStart = position;
        return true;
    }

    /** The number of the record in its batch, from 0. */
    public int index() {
        return index;
    }

    public long offset() {
        return baseOffset + offsetDelta;
    }

    int offsetDelta() {
        return offsetDelta;
    }

    /** In milliseconds since the epoch. */
    public long timestamp() {
        return logAppendTime ? baseTimestamp : baseTimestamp + timestampDelta;
    }

    /** Passes the record's fields to a sink, and checks their lengths. Header names are as a {@link RecordHeader} has them. */
    public void readFields(FieldSink sink) {
        requireUnread();
        readField(Field.KEY, readLength(), sink);
        readField(Field.VALUE, readLength(), sink);
        int headers = readVarint();
        for (int i = 0; i < headers; i++) {
            readName(sink);
            readField(Field.HEADER_VALUE, readLength(), sink);
        }
        if (headers < 0 || position != recordEnd) {
            throw contradiction();
        }
    }

    /**
     * Reads the record into memory of its own.
     *
     * @throws InvalidBatchException {@link BatchFault#DECOMPRESSED_TOO_LARGE} if it would take more heap than the limit. The reader can
     *     go on to the next record.
     */
    public Record readRecord(long maxHeapBytes) {
        RecordCopy copy = new RecordCopy(maxHeapBytes);
        readFields(copy);
        if (!copy.isWhole()) {
            throw new InvalidBatchException(
                    BatchFault.DECOMPRESSED_TOO_LARGE,
                    "the record at offset %d takes %d bytes of memory, and the limit is %d"
                            .formatted(offset(), copy.heapBytes(), maxHeapBytes));
        }
        return copy.toRecord(offset(), timestamp());
    }

    /** Writes the record with another offset delta, for a batch whose base timestamp is lower by so many milliseconds. */
    void writeTo(OutputStream out, long timestampShift, int newOffsetDelta) throws IOException {
        requireUnread();
        long delta = timestampDelta + timestampShift;
        Varints.write(out, 1 + Varints.sizeOfLong(delta) + Varints.sizeOfInt(newOffsetDelta) + recordEnd - position);
        out.write(attributes);
        Varints.write(out, delta);
        Varints.write(out, newOffsetDelta);
        while (position < recordEnd) {
            int step = available(recordEnd);
            out.write(window, position - windowStart, step);
            position += step;
        }
    }

    private void requireUnread() {
        if (position != fieldsStart) {
            throw new IllegalStateException("the fields of a record can be read once, after next()");
        }
    }

    private void readField(Field field, int length, FieldSink sink) {
        sink.begin(field, length);
        int end = position + Math.max(0, length);
        while (position < end) {
            int step = available(end);
            sink.accept(window, position - windowStart, step);
            position += step;
        }
    }

    /** Stored checksums cover a name's text, in which U+FFFD replaces bytes that are not UTF-8. */
    private void readName(FieldSink sink) {
        int length = readLength();
        if (length < 0) {
            throw contradiction();
        }
        if (length > MAX_DECODED_NAME_BYTES) {
            readField(Field.HEADER_NAME, length, sink);
            return;
        }
        if (name.length < length) {
            name = Arrays.copyOf(name, Math.max(length, 2 * name.length));
        }
        boolean ascii = true;
        for (int i = 0; i < length; i++) {
            name[i] = readByte();
            ascii &= name[i] >= 0;
        }
        byte[] text = ascii ? name : new String(name, 0, length, UTF_8).getBytes(UTF_8);
        int size = ascii ? length : text.length;
        sink.begin(Field.HEADER_NAME, size);
        sink.accept(text, 0, size);
    }

    /** Every negative length means null, as in Kafka. */
    private int readLength() {
        int length = readVarint();
        if (length > recordEnd - position) {
            throw contradiction();
        }
        return Math.max(-1, length);
    }

    private int readVarint() {
        int raw = (int) readUnsigned(MAX_VARINT_BYTES);
        return (raw >>> 1) ^ -(raw & 1);
    }

    private long readUnsigned(int maxBytes) {
        long raw = 0;
        for (int i = 0; i < maxBytes; i++) {
            byte next = readByte();
            raw |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return raw;
            }
        }
        throw malformed("unfinished number");
    }

    private byte readByte() {
        if (position == recordEnd) {
            throw contradiction();
        }
        available(recordEnd);
        return window[position++ - windowStart];
    }

    /** Moves the window over the position, and returns how many bytes it has from there up to an end. */
    private int available(int end) {
        if (position >= windowEnd) {
            windowStart = stream.moveTo(position);
            windowEnd = (int) stream.decompressedBytes();
        }
        return Math.min(end, windowEnd) - position;
    }

    private InvalidBatchException contradiction() {
        return malformed("record contents contradict its length");
    }

    private InvalidBatchException malformed(String problem) {
        return new InvalidBatchException(
                BatchFault.MALFORMED_RECORDS,
                "record %d of the batch at offset %d: %s".formatted(index, baseOffset, problem));
    }

    @Override
    public void close() {
        stream.close();
    }
}
