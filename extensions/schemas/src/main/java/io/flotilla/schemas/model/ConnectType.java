package io.flotilla.schemas.model;

import io.flotilla.schemas.model.DataType.Decimal;
import io.flotilla.schemas.model.DataType.Scalar;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The name that a Kafka Connect converter leaves on a type. Connect's and Debezium's names turn integers, text and bytes into dates,
 * times and decimals.
 *
 * @param name empty if the type has none
 * @param parameters its {@code connect.parameters}
 */
public record ConnectType(String name, Map<?, ?> parameters) {
    public static final String NAME = "connect.name";
    public static final String PARAMETERS = "connect.parameters";
    public static final String DECIMAL = "org.apache.kafka.connect.data.Decimal";
    public static final String VARIABLE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

    private static final int MAX_DECIMAL_BYTES = 400;

    /** A logical type, and how to get its value from a plain one. The conversion throws if it cannot, and returns a {@link Timestamp} for a timestamp. */
    record Meaning(DataType type, UnaryOperator<Object> conversion) {}

    /** Returns null if the name is unknown, or does not go with the plain type. */
    @Nullable
    Meaning meaning(DataType plain) {
        if (plain == Scalar.INT || plain == Scalar.LONG) {
            return ofInteger();
        }
        if (plain instanceof DataType.Struct struct) {
            return name.equals(VARIABLE_DECIMAL) ? variableDecimal(struct) : null;
        }
        if (name.equals(DECIMAL)) {
            Meaning decimal =
                    plain == Scalar.BYTES || plain == Scalar.DOUBLE || plain == Scalar.STRING ? fixedDecimal() : null;
            return decimal == null || decimal.type().equals(plain) ? null : decimal;
        }
        return plain == Scalar.STRING ? ofText() : null;
    }

    private @Nullable Meaning ofInteger() {
        return switch (name) {
            case "io.debezium.time.Date", "org.apache.kafka.connect.data.Date" ->
                new Meaning(Scalar.DATE, days -> date(((Number) days).longValue()));
            case "io.debezium.time.Time", "org.apache.kafka.connect.data.Time" -> time(ChronoUnit.MILLIS);
            case "io.debezium.time.MicroTime" -> time(ChronoUnit.MICROS);
            case "io.debezium.time.NanoTime" -> time(ChronoUnit.NANOS);
            case "io.debezium.time.Timestamp" -> timestamp(Scalar.LOCAL_TIMESTAMP, ChronoUnit.MILLIS);
            case "io.debezium.time.MicroTimestamp" -> timestamp(Scalar.LOCAL_TIMESTAMP, ChronoUnit.MICROS);
            case "io.debezium.time.NanoTimestamp" -> timestamp(Scalar.LOCAL_TIMESTAMP, ChronoUnit.NANOS);
            case "org.apache.kafka.connect.data.Timestamp" -> timestamp(Scalar.TIMESTAMP, ChronoUnit.MILLIS);
            default -> null;
        };
    }

    private @Nullable Meaning ofText() {
        return switch (name) {
            case "io.debezium.time.ZonedTimestamp" ->
                new Meaning(Scalar.TIMESTAMP, text -> Timestamp.parse((String) text));
            case "io.debezium.time.IsoTimestamp" ->
                new Meaning(Scalar.LOCAL_TIMESTAMP, text -> Timestamp.parse((String) text));
            case "io.debezium.time.IsoDate" ->
                new Meaning(
                        Scalar.DATE,
                        text -> date(LocalDate.parse((String) text, DateTimeFormatter.ISO_DATE)
                                .toEpochDay()));
            default -> null;
        };
    }

    /** Refuses the same years as for a timestamp. */
    private static int date(long days) {
        return (int) TimeUnit.MICROSECONDS.toDays(
                Timestamp.sinceEpoch(days, ChronoUnit.DAYS).micros());
    }

    private static Meaning timestamp(Scalar type, ChronoUnit unit) {
        return new Meaning(type, amount -> Timestamp.sinceEpoch(((Number) amount).longValue(), unit));
    }

    /** MySQL's times may be negative, and longer than a day. */
    private static Meaning time(ChronoUnit unit) {
        return new Meaning(Scalar.STRING, amount -> {
            Duration time = Duration.of(((Number) amount).longValue(), unit);
            long hours = time.abs().toHours();
            String clock = DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(time.abs()));
            return (time.isNegative() ? "-" : "") + (hours < 24 ? clock : hours + clock.substring(2));
        });
    }

    private @Nullable Meaning fixedDecimal() {
        Integer scale = parameter("scale");
        if (scale == null) {
            return null;
        }
        int precision = Objects.requireNonNullElse(parameter("connect.decimal.precision"), Decimal.MAX_PRECISION);
        return scale >= 0 && precision >= Math.max(1, scale) && precision <= Decimal.MAX_PRECISION
                ? new Meaning(
                        new Decimal(precision, scale),
                        value -> decimal(value, scale).setScale(scale))
                : new Meaning(Scalar.STRING, value -> decimal(value, scale).toString());
    }

    /** Gives text, because each value has its own scale. */
    private static @Nullable Meaning variableDecimal(DataType.Struct struct) {
        List<String> names = struct.fields().stream().map(DataType.Field::name).toList();
        int scaleAt = names.indexOf("scale");
        int valueAt = names.indexOf("value");
        if (names.size() != 2 || scaleAt < 0 || valueAt < 0) {
            return null;
        }
        return new Meaning(Scalar.STRING, value -> {
            Object[] fields = (Object[]) value;
            if (!(fields[scaleAt] instanceof Number scale)) {
                throw new IllegalArgumentException("no scale");
            }
            return decimal(fields[valueAt], Math.toIntExact(scale.longValue())).toString();
        });
    }

    /** Takes the unscaled bytes, their base64, or the number itself. */
    private static BigDecimal decimal(@Nullable Object value, int scale) {
        if (value instanceof BigDecimal number) {
            return number;
        }
        Object unscaled = value instanceof String text
                ? ByteBuffer.wrap(Base64.getDecoder().decode(text))
                : value;
        if (!(unscaled instanceof ByteBuffer buffer) || buffer.remaining() > MAX_DECIMAL_BYTES) {
            throw new IllegalArgumentException("not a decimal");
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return new BigDecimal(bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes), scale);
    }

    private @Nullable Integer parameter(String key) {
        String text = String.valueOf(parameters.get(key));
        return text.matches("-?\\d{1,9}") ? Integer.valueOf(text) : null;
    }
}
