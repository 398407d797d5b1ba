package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.node.JsonNodeType;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.text.JsonText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Reads one payload and prints it as JSON, or only checks it. */
final class AvroDecoder {
    // Nulls and records take no bytes, so the payload's length alone does not bound their number.
    private static final int FREE_VALUES = 10_000;
    private static final int VALUES_PER_BYTE = 32;

    private final ByteBuffer in;
    private final int maxChars;
    private final FieldPath path;
    /** Null when only checking. */
    private final @Nullable StringBuilder out;

    private long valuesLeft;
    private boolean namesBranches = true;

    AvroDecoder(ByteBuffer payload, SchemaLimits limits, @Nullable StringBuilder out) {
        this.in = payload.slice().order(ByteOrder.LITTLE_ENDIAN);
        this.maxChars = limits.maxDecodedChars();
        this.path = new FieldPath(limits.maxDepth());
        this.out = out;
        this.valuesLeft = FREE_VALUES + (long) VALUES_PER_BYTE * in.remaining();
    }

    /** Prints the value of every union plainly, also where that hides its branch. */
    AvroDecoder withoutBranchNames() {
        namesBranches = false;
        return this;
    }

    void read(Schema type) throws InvalidDataException {
        value(type);
        checkCapacity(0);
        if (in.hasRemaining()) {
            throw path.mistake(
                    in.remaining() + " bytes follow the value; it may have been written with another schema");
        }
    }

    /** Reads a value that others may follow, and returns its length in bytes. */
    int readFirst(Schema type) throws InvalidDataException {
        value(type);
        return in.position();
    }

    private void value(Schema type) throws InvalidDataException {
        if (--valuesLeft < 0) {
            throw path.mistake("the payload declares more values than its " + in.limit() + " bytes justify");
        }
        checkCapacity(0);
        switch (type.getType()) {
            case NULL -> print("null");
            case BOOLEAN -> {
                byte value = in.get(take(1));
                if (value != 0 && value != 1) {
                    throw path.mistake("a boolean is 0 or 1, not " + value);
                }
                print(value == 1 ? "true" : "false");
            }
            case INT, LONG -> integer(type);
            case FLOAT, DOUBLE -> floating(type.getType() == Schema.Type.FLOAT);
            case STRING -> string();
            case BYTES -> bytes(type, varint());
            case FIXED -> bytes(type, type.getFixedSize());
            case ENUM -> quote(choose(type.getEnumSymbols(), "enum"));
            case RECORD -> record(type);
            case ARRAY -> blocks(type.getElementType(), false);
            case MAP -> blocks(type.getValueType(), true);
            case UNION -> union(type);
        }
    }

    private void integer(Schema type) throws InvalidDataException {
        long value = varint();
        if (type.getType() == Schema.Type.INT && value != (int) value) {
            throw path.mistake(value + " is too large for an int");
        }
        if (out != null) {
            String text = LogicalValues.isTemporal(type) ? LogicalValues.format(type, value) : null;
            if (text == null) {
                out.append(value);
            } else {
                quote(text);
            }
        }
    }

    private void floating(boolean single) throws InvalidDataException {
        double value = single ? in.getFloat(take(4)) : in.getDouble(take(8));
        if (out != null) {
            String text = single ? Float.toString((float) value) : Double.toString(value);
            out.append(Double.isFinite(value) ? text : '"' + text + '"');
        }
    }

    /** Returns null when only checking. */
    private @Nullable String string() throws InvalidDataException {
        int start = take(varint());
        checkUtf8(start);
        if (out == null) {
            return null;
        }
        checkCapacity((in.position() - start) / 3);
        String text = new String(copyFrom(start), StandardCharsets.UTF_8);
        quote(text);
        return text;
    }

    private void checkUtf8(int start) throws InvalidDataException {
        int at = start;
        while (at < in.position() && in.get(at) >= 0) {
            at++;
        }
        if (at == in.position()) {
            return;
        }
        ByteBuffer rest = in.slice(at, in.position() - at);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer scratch = CharBuffer.allocate(64);
        CoderResult result;
        do {
            result = decoder.decode(rest, scratch.clear(), true);
        } while (result.isOverflow());
        if (result.isError()) {
            throw path.mistake("the string is not UTF-8");
        }
    }

    private void bytes(Schema type, long length) throws InvalidDataException {
        int start = take(length);
        LogicalTypes.Decimal decimal = LogicalValues.decimal(type);
        if (decimal != null && length > LogicalValues.MAX_DECIMAL_BYTES) {
            throw path.mistake("the decimal has " + length + " bytes; the limit is " + LogicalValues.MAX_DECIMAL_BYTES);
        }
        if (out == null) {
            return;
        }
        checkCapacity(length);
        byte[] bytes = copyFrom(start);
        if (decimal != null) {
            out.append(new BigDecimal(length == 0 ? BigInteger.ZERO : new BigInteger(bytes), decimal.getScale())
                    .toPlainString());
        } else if (LogicalValues.isFixedUuid(type)) {
            ByteBuffer uuid = ByteBuffer.wrap(bytes);
            quote(new UUID(uuid.getLong(0), uuid.getLong(8)).toString());
        } else {
            quote(new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }

    private void record(Schema type) throws InvalidDataException {
        print("{");
        for (Schema.Field field : type.getFields()) {
            print(field.pos() == 0 ? "" : ",");
            quote(field.name());
            print(":");
            path.enter(field.name(), 0);
            value(field.schema());
            path.leave();
        }
        print("}");
    }

    /** Reads an array or a map. Returns the key of a printed map that has exactly one. */
    private @Nullable String blocks(Schema items, boolean map) throws InvalidDataException {
        print(map ? "{" : "[");
        long index = 0;
        String key = null;
        for (long count = varint(); count != 0; count = varint()) {
            // A negative count is followed by the block's size, which other readers use to skip it.
            long size = count < 0 ? varint() : 0;
            int start = in.position();
            for (long left = Math.abs(count); left != 0; left--) {
                print(index == 0 ? "" : ",");
                if (map) {
                    key = string();
                    print(":");
                }
                path.enter(key, index++);
                value(items);
                path.leave();
            }
            if (count < 0 && size != in.position() - start) {
                throw path.mistake("a block declares " + size + " bytes, but has " + (in.position() - start));
            }
        }
        print(map ? "}" : "]");
        return index == 1 ? key : null;
    }

    /** Prints the plain value, unless the encoder could take it for another branch or for a wrapper. */
    private void union(Schema union) throws InvalidDataException {
        Schema branch = choose(union.getTypes(), "union");
        if (out == null || !namesBranches) {
            value(branch);
            return;
        }
        int start = out.length();
        String onlyKey = null;
        if (branch.getType() == Schema.Type.MAP) {
            onlyKey = blocks(branch.getValueType(), true);
        } else {
            value(branch);
            if (branch.getType() == Schema.Type.RECORD && branch.getFields().size() == 1) {
                onlyKey = branch.getFields().get(0).name();
            }
        }
        if ((onlyKey != null && AvroEncoder.branchNamed(union, onlyKey) >= 0)
                || hasRival(union, branch, out.charAt(start) == '"')) {
            StringBuilder wrapper = new StringBuilder("{");
            JsonText.quote(branch.getFullName(), wrapper);
            out.insert(start, wrapper.append(':')).append('}');
        }
    }

    @SuppressWarnings("ReferenceEquality") // Schema.equals compares whole trees.
    private static boolean hasRival(Schema union, Schema branch, boolean printedAsString) {
        JsonNodeType usual = LogicalValues.jsonType(branch);
        // NaN is a string, and a time outside the day is a number.
        boolean unusual = printedAsString != (usual == JsonNodeType.STRING);
        for (Schema other : union.getTypes()) {
            if (other != branch
                    && other.getType() != Schema.Type.NULL
                    && (unusual || LogicalValues.jsonType(other) == usual)) {
                return true;
            }
        }
        return false;
    }

    private <T> T choose(List<T> choices, String what) throws InvalidDataException {
        long index = varint();
        if (index < 0 || index >= choices.size()) {
            throw path.mistake(
                    "index " + index + " is outside the " + what + ", which has " + choices.size() + " members");
        }
        return choices.get((int) index);
    }

    private long varint() throws InvalidDataException {
        long zigzag = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get(take(1));
            if (shift == 63 && (next & ~1) != 0) {
                throw path.mistake("a number has more than 64 bits");
            }
            zigzag |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
    }

    /** Skips bytes and returns where they start. */
    private int take(long length) throws InvalidDataException {
        if (length < 0 || length > in.remaining()) {
            throw path.mistake(
                    length < 0
                            ? "a length is negative"
                            : "the payload ends early: " + length + " bytes are needed and " + in.remaining()
                                    + " remain");
        }
        int start = in.position();
        in.position(start + (int) length);
        return start;
    }

    private byte[] copyFrom(int start) {
        byte[] bytes = new byte[in.position() - start];
        in.get(start, bytes);
        return bytes;
    }

    private void checkCapacity(long chars) throws InvalidDataException {
        if (out != null && out.length() + chars > maxChars) {
            throw path.mistake("the JSON exceeds the limit of " + maxChars + " characters");
        }
    }

    private void print(String text) {
        if (out != null) {
            out.append(text);
        }
    }

    private void quote(String text) {
        if (out != null) {
            JsonText.quote(text, out);
        }
    }
}
