package io.flotilla.cli.options;

import io.flotilla.client.SettingUnits;
import java.math.BigDecimal;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads options that take a duration such as {@code 1h30m}, or a plain number in the option's own unit. */
@NullMarked
public final class DurationArgument {
    private DurationArgument() {}

    /** For an int of milliseconds. */
    public static final class Millis implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) whole(text, "ms", Integer.MAX_VALUE);
        }
    }

    /** For a long of milliseconds. */
    public static final class LongMillis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return whole(text, "ms", Long.MAX_VALUE);
        }
    }

    /** For an int of seconds. */
    public static final class Seconds implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) whole(text, "seconds", Integer.MAX_VALUE);
        }
    }

    /** For a double of minutes. */
    public static final class Minutes implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                return SettingUnits.duration(text)
                        .map(duration -> (double) duration.toMillis()
                                / Duration.ofMinutes(1).toMillis())
                        .orElseGet(() -> new BigDecimal(text).doubleValue());
            } catch (NumberFormatException e) {
                throw new TypeConversionException(
                        "'" + text + "' is not a number of minutes, or a duration such as 1h30m");
            }
        }
    }

    private static long whole(String text, String unit, long max) {
        long number;
        try {
            number = Long.parseLong(SettingUnits.plain(unit, text));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(
                    "'" + text + "' is not a whole number of " + unit + ", or a duration such as 30s or 1h30m");
        }
        if (number > max || number < -max) {
            throw new TypeConversionException("'" + text + "' is more than " + max + " " + unit);
        }
        return number;
    }
}
