package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.node.JsonNodeType;
import io.flotilla.schemas.model.Timestamp;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** How logical types appear in JSON: dates and times as ISO 8601 text, decimals as numbers, UUIDs as text. */
final class LogicalValues {
    /** A decimal of this many bytes has fewer digits than the JSON reader allows. */
    static final int MAX_DECIMAL_BYTES = 400;

    private static final int MAX_PRECISION = 900;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private LogicalValues() {}

    /** The name of the type's logical type; empty if it has none that is valid. */
    static String name(Schema type) {
        LogicalType logical = type.getLogicalType();
        return logical == null ? "" : logical.getName();
    }

    static LogicalTypes.@Nullable Decimal decimal(Schema type) {
        return type.getLogicalType() instanceof LogicalTypes.Decimal decimal
                        && decimal.getPrecision() <= MAX_PRECISION
                        && (type.getType() == Schema.Type.BYTES || type.getFixedSize() <= MAX_DECIMAL_BYTES)
                ? decimal
                : null;
    }

    static boolean isFixedUuid(Schema type) {
        return type.getType() == Schema.Type.FIXED
                && type.getFixedSize() == 16
                && name(type).equals("uuid");
    }

    static boolean isTemporal(Schema type) {
        String name = name(type);
        return name.equals("date") || name.startsWith("time") || name.startsWith("local-timestamp");
    }

    /** The kind of JSON value that a type usually has. */
    static JsonNodeType jsonType(Schema type) {
        return switch (type.getType()) {
            case NULL -> JsonNodeType.NULL;
            case BOOLEAN -> JsonNodeType.BOOLEAN;
            case INT, LONG -> isTemporal(type) ? JsonNodeType.STRING : JsonNodeType.NUMBER;
            case FLOAT, DOUBLE -> JsonNodeType.NUMBER;
            case BYTES, FIXED -> decimal(type) == null ? JsonNodeType.STRING : JsonNodeType.NUMBER;
            case STRING, ENUM -> JsonNodeType.STRING;
            case ARRAY -> JsonNodeType.ARRAY;
            case RECORD, MAP, UNION -> JsonNodeType.OBJECT;
        };
    }

    /** Returns the text for a value of a temporal type; null for a time that is not within a day. */
    static @Nullable String format(Schema type, long value) {
        String name = name(type);
        if (name.equals("date")) {
            return LocalDate.ofEpochDay(value).toString();
        }
        long perSecond = unitsPerSecond(name);
        long seconds = Math.floorDiv(value, perSecond);
        Instant instant =
                Instant.ofEpochSecond(seconds, Math.floorMod(value, perSecond) * (NANOS_PER_SECOND / perSecond));
        if (name.startsWith("time-")) {
            return seconds < 0 || seconds >= 86_400
                    ? null
                    : DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofInstant(instant, ZoneOffset.UTC));
        }
        return name.startsWith("local-")
                ? DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(LocalDateTime.ofInstant(instant, ZoneOffset.UTC))
                : instant.toString();
    }

    /** The reverse of {@link #format}. Throws DateTimeException for other text, and ArithmeticException if the type cannot hold the value exactly. */
    static long parse(Schema type, String text) {
        String name = name(type);
        if (name.equals("date")) {
            return LocalDate.parse(text).toEpochDay();
        }
        Instant instant;
        if (name.startsWith("time-")) {
            instant = LocalTime.parse(text).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC);
        } else if (Timestamp.hasOffset(text) != name.startsWith("local-")) {
            instant = Timestamp.parse(text).instant();
        } else {
            throw new DateTimeException("a timestamp needs an offset, and a local one has none");
        }
        return BigDecimal.valueOf(instant.getEpochSecond())
                .add(BigDecimal.valueOf(instant.getNano(), 9))
                .multiply(BigDecimal.valueOf(unitsPerSecond(name)))
                .longValueExact();
    }

    static String example(Schema type) {
        return String.valueOf(format(type, name(type).equals("date") ? 20_000 : 45_000 * unitsPerSecond(name(type))));
    }

    private static long unitsPerSecond(String name) {
        return name.endsWith("millis") ? 1_000 : name.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
    }
}
