package io.flotilla.console.records;

import io.flotilla.console.web.Refusal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The numbers that Kafka's serializers write: big-endian, and nothing around them. */
public enum NumberType {
    INT16(2),
    INT32(4),
    INT64(8),
    FLOAT(4),
    DOUBLE(8);

    private final int bytes;

    NumberType(int bytes) {
        this.bytes = bytes;
    }

    /** Returns the options of a select: some values and labels in turn, and then each type. */
    public static List<String> optionsAfter(String... first) {
        return Stream.concat(
                        Arrays.stream(first),
                        Arrays.stream(values()).flatMap(type -> Stream.of(type.label(), type.label())))
                .toList();
    }

    static Optional<NumberType> named(String label) {
        return Arrays.stream(values())
                .filter(type -> type.label().equals(label))
                .findFirst();
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    int bytes() {
        return bytes;
    }

    /** The buffer must hold exactly {@link #bytes}. */
    Number read(ByteBuffer buffer) {
        return switch (this) {
            case INT16 -> Short.valueOf(buffer.getShort());
            case INT32 -> Integer.valueOf(buffer.getInt());
            case INT64 -> Long.valueOf(buffer.getLong());
            case FLOAT -> Float.valueOf(buffer.getFloat());
            case DOUBLE -> Double.valueOf(buffer.getDouble());
        };
    }

    byte[] parse(String text) {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        try {
            return (switch (this) {
                        case INT16 -> buffer.putShort(Short.parseShort(text));
                        case INT32 -> buffer.putInt(Integer.parseInt(text));
                        case INT64 -> buffer.putLong(Long.parseLong(text));
                        case FLOAT -> buffer.putFloat(Float.parseFloat(text));
                        case DOUBLE -> buffer.putDouble(Double.parseDouble(text));
                    })
                    .array();
        } catch (NumberFormatException e) {
            throw Refusal.badInput("'" + text + "' is not a number of type " + label() + ".");
        }
    }
}
