package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.text.JsonText;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryData;
import org.apache.avro.util.internal.Accessor;

/** Writes one JSON value as an Avro payload. */
final class AvroEncoder {
    private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,900}(\\.\\d{1,900})?");
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final List<String> NOT_FINITE = List.of("NaN", "Infinity", "-Infinity");
    private static final int FREE_STEPS = 1_000_000;
    private static final int STEPS_PER_CHAR = 20;
    private static final int STEPS_PER_FAILED_BRANCH = 20;

    private static final class Output extends ByteArrayOutputStream {
        void truncate(int size) {
            count = size;
        }
    }

    private final Output out = new Output();
    private final byte[] scratch = new byte[10];
    private final int maxDepth;
    private final int maxBytes;
    /** Trying a union's branches and filling in defaults can both take exponential time. */
    private long stepsLeft;

    private FieldPath path;
    /** A default is written without logical types and without wrappers, and may have unknown fields. */
    private boolean inDefault;

    private AvroEncoder(int chars, SchemaLimits limits) {
        this.maxDepth = limits.maxDepth();
        this.path = new FieldPath(maxDepth);
        this.maxBytes = limits.maxDecodedChars();
        this.stepsLeft = FREE_STEPS + (long) STEPS_PER_CHAR * chars;
    }

    static byte[] encode(Schema type, JsonNode value, int chars, SchemaLimits limits) throws InvalidDataException {
        AvroEncoder encoder = new AvroEncoder(chars, limits);
        encoder.value(type, value);
        return encoder.out.toByteArray();
    }

    /** An encoder for all {@link #isValidDefault} calls of one comparison, which share its limits. */
    static AvroEncoder forDefaults(SchemaLimits limits) {
        return new AvroEncoder(0, limits);
    }

    boolean isValidDefault(Schema.Field field) {
        try {
            defaultOf(field);
            return true;
        } catch (InvalidDataException e) {
            path = new FieldPath(maxDepth);
            return false;
        }
    }

    /** The index of the branch with this full name, else of the first with this short name; -1 if there is none. */
    static int branchNamed(Schema union, String name) {
        Integer index = union.getIndexNamed(name);
        return index != null
                ? index
                : union.getTypes().stream().map(Schema::getName).toList().indexOf(name);
    }

    private void value(Schema type, JsonNode value) throws InvalidDataException {
        if (--stepsLeft < 0) {
            throw path.mistake(
                    "the value takes too many steps to encode; name the branches of its unions, and avoid deeply nested defaults");
        }
        switch (type.getType()) {
            case NULL -> expect(value.isNull(), "null", value);
            case BOOLEAN -> {
                expect(value.isBoolean(), "true or false", value);
                out.write(value.booleanValue() ? 1 : 0);
            }
            case INT, LONG -> integer(type, value);
            case FLOAT, DOUBLE -> floating(type.getType() == Schema.Type.FLOAT, value);
            case STRING -> {
                expect(value.isTextual(), "a string", value);
                string(value.textValue());
            }
            case BYTES, FIXED -> bytes(type, value);
            case ENUM -> {
                if (!value.isTextual() || !type.hasEnumSymbol(value.textValue())) {
                    throw unexpected(
                            "one of "
                                    + JsonText.excerpt(type.getEnumSymbols().stream()
                                            .limit(50)
                                            .toList()
                                            .toString()),
                            value);
                }
                varint(type.getEnumOrdinal(value.textValue()));
            }
            case RECORD -> record(type, value);
            case ARRAY -> array(type.getElementType(), value);
            case MAP -> map(type.getValueType(), value);
            case UNION -> union(type, value);
        }
        if (out.size() > maxBytes) {
            throw path.mistake("the payload exceeds the limit of " + maxBytes + " bytes");
        }
    }

    private void integer(Schema type, JsonNode value) throws InvalidDataException {
        boolean small = type.getType() == Schema.Type.INT;
        boolean temporal = !inDefault && LogicalValues.isTemporal(type);
        try {
            if (value.isNumber() || (temporal && value.isTextual())) {
                long number = value.isNumber()
                        ? value.decimalValue().longValueExact()
                        : LogicalValues.parse(type, value.textValue());
                expect(!inDefault || value.isIntegralNumber(), "a whole number", value);
                varint(small ? Math.toIntExact(number) : number);
                return;
            }
        } catch (ArithmeticException | DateTimeException e) {
            // The message below covers these too.
        }
        throw unexpected(
                temporal
                        ? "a " + LogicalValues.name(type) + " such as \"" + LogicalValues.example(type) + "\""
                        : small ? "an int (a whole number of 32 bits)" : "a long (a whole number of 64 bits)",
                value);
    }

    private void floating(boolean single, JsonNode value) throws InvalidDataException {
        boolean special = NOT_FINITE.contains(value.asText());
        expect(special || value.isNumber(), "a number", value);
        double number = single ? Float.parseFloat(value.asText()) : Double.parseDouble(value.asText());
        expect(
                special || inDefault || Double.isFinite(number),
                single ? "a number that fits a float" : "a number that fits a double",
                value);
        out.write(
                scratch,
                0,
                single
                        ? BinaryData.encodeFloat((float) number, scratch, 0)
                        : BinaryData.encodeDouble(number, scratch, 0));
    }

    private void string(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        stepsLeft -= bytes.length / 16;
        varint(bytes.length);
        out.writeBytes(bytes);
    }

    private void bytes(Schema type, JsonNode value) throws InvalidDataException {
        LogicalTypes.Decimal decimal = inDefault ? null : LogicalValues.decimal(type);
        byte[] bytes;
        if (decimal != null) {
            bytes = decimal(type, decimal, value);
        } else if (!inDefault
                && LogicalValues.isFixedUuid(type)
                && UUID_TEXT.matcher(value.asText()).matches()) {
            UUID uuid = UUID.fromString(value.asText());
            bytes = ByteBuffer.allocate(16)
                    .putLong(uuid.getMostSignificantBits())
                    .putLong(uuid.getLeastSignificantBits())
                    .array();
        } else {
            stepsLeft -= value.asText().length() / 16;
            expect(
                    value.isTextual() && value.textValue().chars().allMatch(c -> c <= 0xff),
                    "a string with one character up to U+00FF for each byte",
                    value);
            bytes = value.textValue().getBytes(StandardCharsets.ISO_8859_1);
        }
        if (type.getType() == Schema.Type.BYTES) {
            varint(bytes.length);
        } else if (bytes.length != type.getFixedSize()) {
            throw path.mistake("expected " + type.getFixedSize() + " bytes, but found " + bytes.length);
        }
        out.writeBytes(bytes);
    }

    private byte[] decimal(Schema type, LogicalTypes.Decimal decimal, JsonNode value) throws InvalidDataException {
        expect(value.isNumber() || DECIMAL.matcher(value.asText()).matches(), "a decimal number", value);
        BigDecimal number = new BigDecimal(value.asText()).stripTrailingZeros();
        if (number.scale() > decimal.getScale()
                || number.setScale(decimal.getScale()).precision() > decimal.getPrecision()) {
            throw unexpected(
                    "a decimal of at most " + decimal.getPrecision() + " digits, " + decimal.getScale()
                            + " of them after the point",
                    value);
        }
        byte[] bytes = number.setScale(decimal.getScale()).unscaledValue().toByteArray();
        if (type.getType() == Schema.Type.BYTES || bytes.length >= type.getFixedSize()) {
            return bytes;
        }
        byte[] padded = new byte[type.getFixedSize()];
        Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(bytes, 0, padded, padded.length - bytes.length, bytes.length);
        return padded;
    }

    private void record(Schema type, JsonNode value) throws InvalidDataException {
        expect(value.isObject(), "an object", value);
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            stepsLeft--;
            if (!inDefault && type.getField(member.getKey()) == null) {
                path.enter(member.getKey(), 0);
                throw path.mistake(type.getFullName() + " has no such field; it has "
                        + JsonText.excerpt(type.getFields().stream()
                                .limit(50)
                                .map(Schema.Field::name)
                                .toList()
                                .toString()));
            }
        }
        for (Schema.Field field : type.getFields()) {
            path.enter(field.name(), 0);
            JsonNode member = value.get(field.name());
            if (member != null) {
                value(field.schema(), member);
            } else if (field.hasDefaultValue()) {
                defaultOf(field);
            } else {
                throw path.mistake("the field is missing and has no default");
            }
            path.leave();
        }
    }

    private void defaultOf(Schema.Field field) throws InvalidDataException {
        boolean outer = inDefault;
        inDefault = true;
        try {
            // Field.defaultVal() reads a union's default by the first branch alone, and fails on invalid defaults.
            value(field.schema(), Accessor.defaultValue(field));
        } finally {
            inDefault = outer;
        }
    }

    private void array(Schema items, JsonNode value) throws InvalidDataException {
        expect(value.isArray(), "an array", value);
        if (!value.isEmpty()) {
            varint(value.size());
        }
        for (int i = 0; i < value.size(); i++) {
            path.enter(null, i);
            value(items, value.get(i));
            path.leave();
        }
        varint(0);
    }

    private void map(Schema values, JsonNode value) throws InvalidDataException {
        expect(value.isObject(), "an object", value);
        if (!value.isEmpty()) {
            varint(value.size());
        }
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            string(member.getKey());
            path.enter(member.getKey(), 0);
            value(values, member.getValue());
            path.leave();
        }
        varint(0);
    }

    private record Choice(int branch, JsonNode value) {}

    /** Takes the first choice that fits. If none does, the likeliest one explains the mistake. */
    private void union(Schema union, JsonNode value) throws InvalidDataException {
        int size = out.size();
        int depth = path.depth();
        InvalidDataException first = null;
        for (Choice choice : choices(union, value)) {
            try {
                varint(choice.branch());
                value(union.getTypes().get(choice.branch()), choice.value());
                return;
            } catch (InvalidDataException e) {
                stepsLeft -= STEPS_PER_FAILED_BRANCH + depth;
                if (stepsLeft < 0 && first != null) {
                    throw e;
                }
                first = first == null ? e : first;
                out.truncate(size);
                path.returnTo(depth);
            }
        }
        throw first != null
                ? first
                : unexpected(
                        "one of "
                                + JsonText.excerpt(union.getTypes().stream()
                                        .map(Schema::getFullName)
                                        .toList()
                                        .toString()),
                        value);
    }

    /** The branch that a wrapper names, then those that usually have this kind of value, then those that may. */
    private List<Choice> choices(Schema union, JsonNode value) {
        List<Choice> choices = new ArrayList<>();
        if (!inDefault && value.isObject() && value.size() == 1) {
            int named = branchNamed(union, value.fieldNames().next());
            if (named >= 0) {
                choices.add(new Choice(named, value.elements().next()));
            }
        }
        List<Choice> unusual = new ArrayList<>();
        stepsLeft -= union.getTypes().size() / 16;
        for (int i = 0; i < union.getTypes().size(); i++) {
            Schema branch = union.getTypes().get(i);
            boolean floating = branch.getType() == Schema.Type.FLOAT || branch.getType() == Schema.Type.DOUBLE;
            if (LogicalValues.jsonType(branch) == value.getNodeType()) {
                choices.add(new Choice(i, value));
            } else if (value.isTextual()
                    ? LogicalValues.decimal(branch) != null || (floating && NOT_FINITE.contains(value.textValue()))
                    : value.isNumber() && LogicalValues.isTemporal(branch)) {
                unusual.add(new Choice(i, value));
            }
        }
        choices.addAll(unusual);
        return choices;
    }

    private void varint(long value) {
        out.write(scratch, 0, BinaryData.encodeLong(value, scratch, 0));
    }

    private void expect(boolean fits, String expected, JsonNode value) throws InvalidDataException {
        if (!fits) {
            throw unexpected(expected, value);
        }
    }

    private InvalidDataException unexpected(String expected, JsonNode value) {
        StringBuilder found = new StringBuilder();
        if (value.isTextual()) {
            JsonText.quote(JsonText.excerpt(value.textValue()), found);
        } else {
            found.append(
                    value.isObject() ? "an object" : value.isArray() ? "an array" : JsonText.excerpt(value.asText()));
        }
        return path.mistake("expected " + expected + ", but found " + found);
    }
}
