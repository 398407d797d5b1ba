package io.flotilla.schemas.model;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A date and time from a payload.
 *
 * @param utc false if the payload gave another offset, a zone's name, or no offset
 */
public record Timestamp(Instant instant, boolean utc) {
    private static final Pattern TEXT = Pattern.compile("(?<date>[+-]?\\d+-\\d\\d-\\d\\d)[Tt ](?<time>[\\d:.,]+)"
            + "(?: ?(?<offset>[Zz]|UTC|GMT|[+-][\\d:]+)(?<zone> [A-Z]{3,5}|\\[[\\w/+-]+])?)?");

    // Some readers fail a whole query on a value outside SQL's range.
    private static final Instant MIN = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant MAX = Instant.parse("9999-12-31T23:59:59.999999999Z");

    /**
     * Reads RFC 3339, and the variants that databases and languages print. A time without an offset counts as UTC.
     *
     * @throws DateTimeException for other text
     */
    public static Timestamp parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new DateTimeException("not a date and time");
        }
        String written = parts.group("offset");
        ZoneOffset offset =
                written == null || Character.isLetter(written.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(written);
        LocalTime time = LocalTime.parse(parts.group("time").replace(',', '.'));
        return new Timestamp(
                LocalDate.parse(parts.group("date")).atTime(time).toInstant(offset),
                written != null && offset.equals(ZoneOffset.UTC) && parts.group("zone") == null);
    }

    /** Whether a text is a date and time with its offset from UTC. */
    public static boolean hasOffset(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches() && parts.group("offset") != null;
    }

    static Timestamp sinceEpoch(long amount, ChronoUnit unit) {
        return new Timestamp(Instant.EPOCH.plus(amount, unit), true);
    }

    /** Returns the microseconds since 1970, or throws {@link DateTimeException} outside the years 1 to 9999. */
    long micros() {
        if (instant.isBefore(MIN) || instant.isAfter(MAX)) {
            throw new DateTimeException("out of range");
        }
        return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1_000;
    }

    boolean isExactInMicros() {
        return utc && instant.truncatedTo(ChronoUnit.MICROS).equals(instant);
    }
}
