package io.flotilla.broker.telemetry.otlp;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A cursor over the fields of one Protobuf message. Malformed input throws {@link IllegalArgumentException}. For one thread. */
final class Fields {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private final ByteBuf bytes;
    private final int start;
    private final int end;
    private int position;

    private int number;
    private int type;
    /** The current field's number value, or the length of its contents, which end at {@code position}. */
    private long value;

    Fields(ByteBuf bytes, int start, int end) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
        this.position = start;
    }

    /** Moves to the next field; false at the end. */
    boolean next() {
        if (position == end) {
            return false;
        }
        long tag = readVarint();
        if (tag >>> 3 == 0 || tag >>> 32 != 0) {
            throw new IllegalArgumentException("a field number is out of range");
        }
        number = (int) (tag >>> 3);
        type = (int) (tag & 7);
        switch (type) {
            case VARINT -> value = readVarint();
            case FIXED_64 -> value = bytes.getLongLE(skip(Long.BYTES));
            case FIXED_32 -> value = bytes.getIntLE(skip(Integer.BYTES));
            case DELIMITED -> {
                value = readVarint();
                skip(value);
            }
            default -> throw new IllegalArgumentException("a field has the wire type " + type);
        }
        return true;
    }

    /** Moves to the next field with this number; false if there is none. */
    boolean next(int wanted) {
        while (next()) {
            if (number == wanted) {
                return true;
            }
        }
        return false;
    }

    /** Moves before the first field again. Writers may order fields as they like, so some messages need two passes. */
    void rewind() {
        position = start;
    }

    int number() {
        return number;
    }

    long varint() {
        return valueOf(VARINT);
    }

    long fixed64() {
        return valueOf(FIXED_64);
    }

    double float64() {
        return Double.longBitsToDouble(fixed64());
    }

    Fields message() {
        return new Fields(bytes, position - (int) valueOf(DELIMITED), position);
    }

    /** Returns null for a text of more than {@code maxBytes}. */
    @Nullable
    String text(int maxBytes) {
        int length = (int) valueOf(DELIMITED);
        return length > maxBytes ? null : bytes.toString(position - length, length, StandardCharsets.UTF_8);
    }

    private long valueOf(int expected) {
        if (type != expected) {
            throw new IllegalArgumentException("field " + number + " has the wire type " + type);
        }
        return value;
    }

    private long readVarint() {
        long result = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes.getByte(skip(1));
            result |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return result;
            }
        }
        throw new IllegalArgumentException("a number has more than ten bytes");
    }

    /** Returns the position before. */
    private int skip(long count) {
        if (count < 0 || count > end - position) {
            throw new IllegalArgumentException("a field exceeds its message");
        }
        position += (int) count;
        return position - (int) count;
    }
}
