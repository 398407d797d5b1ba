package io.flotilla.schemas.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.math.BigDecimal;
import java.math.MathContext;

/** Spells values as {@code .proto} text. A spelling is part of a schema's identity, so none may depend on the JDK's version. */
final class Literals {
    private Literals() {}

    /** Returns the bytes of a string that {@link ProtoText} parsed. */
    static ByteString bytes(String parsed) {
        return ByteString.copyFrom(parsed, ISO_8859_1);
    }

    static String of(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case STRING -> quote((String) value);
            case BYTES -> quote((ByteString) value);
            case ENUM -> enumValue((EnumValueDescriptor) value);
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case FLOAT -> decimal((Float) value, true);
            case DOUBLE -> decimal((Double) value, false);
            default -> value.toString();
        };
    }

    private static String enumValue(EnumValueDescriptor value) {
        return value.getIndex() < 0 ? Integer.toString(value.getNumber()) : value.getName();
    }

    static String quote(String text) {
        return quote(ByteString.copyFromUtf8(text));
    }

    static String quote(ByteString bytes) {
        boolean readable = bytes.isValidUtf8();
        String text = readable ? bytes.toStringUtf8() : bytes.toString(ISO_8859_1);
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(c < ' ' || c == 127 || (c > 127 && !readable) ? octal(c) : String.valueOf(c));
            }
        }
        return out.append('"').toString();
    }

    static String octal(int oneByte) {
        return "\\" + (oneByte >> 6) + (oneByte >> 3 & 7) + (oneByte & 7);
    }

    /** Returns the fewest digits that read back as the value. */
    static String decimal(double value, boolean isFloat) {
        if (Double.isNaN(value)) {
            return "nan";
        }
        if (Double.isInfinite(value) || value == 0) {
            return (Math.copySign(1, value) < 0 ? "-" : "") + (value == 0 ? "0" : "inf");
        }
        BigDecimal exact = new BigDecimal(value);
        for (int digits = 1; ; digits++) {
            BigDecimal rounded = exact.round(new MathContext(digits)).stripTrailingZeros();
            String text = Math.abs(rounded.scale()) < 15 ? rounded.toPlainString() : rounded.toString();
            if (digits == 17 || (isFloat ? (double) Float.parseFloat(text) : Double.parseDouble(text)) == value) {
                return text.replace("+", "").replace('E', 'e');
            }
        }
    }
}
