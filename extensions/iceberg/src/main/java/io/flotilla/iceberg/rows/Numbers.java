package io.flotilla.iceberg.rows;

import java.math.BigDecimal;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Converts numbers between column types, but never rounds one. */
final class Numbers {
    private Numbers() {}

    static boolean isNumeric(Type type) {
        return switch (type.typeId()) {
            case INTEGER, LONG, FLOAT, DOUBLE, DECIMAL -> true;
            default -> false;
        };
    }

    /** Returns the same number as a value of a numeric type; null if the type has no such value. */
    static @Nullable Number convert(Number number, Type type) {
        if (isFloating(number) && type.typeId() == Type.TypeID.DOUBLE) {
            return number.doubleValue();
        }
        try {
            BigDecimal exact = decimal(number);
            Number converted = switch (type.typeId()) {
                case INTEGER -> Integer.valueOf(exact.intValue());
                case LONG -> Long.valueOf(exact.longValue());
                case FLOAT -> Float.valueOf(exact.floatValue());
                case DOUBLE -> Double.valueOf(exact.doubleValue());
                default -> exact.setScale(((Types.DecimalType) type).scale());
            };
            boolean tooLong = type instanceof Types.DecimalType column
                    && decimal(converted).precision() > column.precision();
            return !tooLong && decimal(converted).compareTo(exact) == 0 ? converted : null;
        } catch (ArithmeticException | NumberFormatException roundedOrNotFinite) {
            return null;
        }
    }

    private static BigDecimal decimal(Number number) {
        if (number instanceof BigDecimal decimal) {
            return decimal;
        }
        return isFloating(number) ? new BigDecimal(number.doubleValue()) : BigDecimal.valueOf(number.longValue());
    }

    private static boolean isFloating(Number number) {
        return number instanceof Float || number instanceof Double;
    }
}
