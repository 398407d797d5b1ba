package io.flotilla.client;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads a point in time. One without a zone is in the clock's. */
@NullMarked
public record TimeParser(Clock clock) {
    /** For help texts and errors. */
    public static final String FORMS =
            "2026-03-01T12:00:00Z, a local 2026-03-01T12:00 or 2026-03-01, milliseconds since 1970,"
                    + " or an age such as 30s, 15m, 2h or 7d";

    private static final Pattern AGE = Pattern.compile("(\\d{1,9})([smhd])");

    /** Shorter numbers are more likely seconds or offsets, and would silently mean 1970. */
    private static final Pattern EPOCH_MILLIS = Pattern.compile("\\d{12,14}");

    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern LOCAL = Pattern.compile(DATE + "[T ][\\d:.]+");
    private static final Pattern ZONED = Pattern.compile(LOCAL + "[Z+-].*");

    /** Throws {@link IllegalArgumentException} for a text in none of the {@link #FORMS}. */
    public Instant parse(String text) {
        Matcher age = AGE.matcher(text);
        if (age.matches()) {
            return clock.instant().minus(Duration.of(Long.parseLong(age.group(1)), unit(age.group(2))));
        }
        if (EPOCH_MILLIS.matcher(text).matches()) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        String iso = text.replace(' ', 'T');
        try {
            if (DATE.matcher(text).matches()) {
                return LocalDate.parse(iso).atStartOfDay(clock.getZone()).toInstant();
            }
            if (LOCAL.matcher(text).matches()) {
                return LocalDateTime.parse(iso).atZone(clock.getZone()).toInstant();
            }
            if (ZONED.matcher(text).matches()) {
                return OffsetDateTime.parse(iso).toInstant();
            }
        } catch (DateTimeException e) {
            throw notATime(text);
        }
        throw notATime(text);
    }

    private static IllegalArgumentException notATime(String text) {
        return new IllegalArgumentException("'" + text + "' is not a time; write " + FORMS);
    }

    private static ChronoUnit unit(String letter) {
        return switch (letter) {
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
    }
}
