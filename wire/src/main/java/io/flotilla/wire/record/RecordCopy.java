package io.flotilla.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.record.RecordProbe.Field;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies the fields of one record to the heap while they fit a limit, and only measures the rest. Not thread-safe. */
@NullMarked
public final class RecordCopy implements FieldSink {
    /** The heap of a header's objects. In a batch, a header can take two bytes. */
    public static final int HEADER_OVERHEAD_BYTES = 192;

    private static final byte[] EMPTY = {};

    private final long maxHeapBytes;
    private final List<RecordHeader> headers = new ArrayList<>();
    private @Nullable ByteBuf key;
    private @Nullable ByteBuf value;
    private long heapBytes;

    /** The field that is being filled. */
    private byte[] target = EMPTY;

    private int filled;

    public RecordCopy(long maxHeapBytes) {
        this.maxHeapBytes = maxHeapBytes;
    }

    @Override
    public void begin(Field field, int length) {
        // A name's text can take two bytes for each of its bytes.
        heapBytes += field == Field.HEADER_NAME ? HEADER_OVERHEAD_BYTES + 2L * length : Math.max(0, length);
        if (!isWhole()) {
            return;
        }
        byte[] previous = target;
        target = length <= 0 ? EMPTY : new byte[length];
        filled = 0;
        switch (field) {
            case KEY -> key = view(length);
            case VALUE -> value = view(length);
            case HEADER_NAME -> {}
            case HEADER_VALUE -> headers.add(new RecordHeader(new String(previous, UTF_8), view(length)));
        }
    }

    private @Nullable ByteBuf view(int length) {
        return length < 0 ? null : Unpooled.wrappedBuffer(target);
    }

    @Override
    public void accept(byte[] bytes, int offset, int length) {
        if (isWhole()) {
            System.arraycopy(bytes, offset, target, filled, length);
            filled += length;
        }
    }

    /** Whether all fields fitted. */
    public boolean isWhole() {
        return heapBytes <= maxHeapBytes;
    }

    /** What the whole record takes, or would take. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns the record. Call only if it {@link #isWhole}. */
    public Record toRecord(long offset, long timestamp) {
        return new Record(offset, timestamp, key, value, headers);
    }
}
