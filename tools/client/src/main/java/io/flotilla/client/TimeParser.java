package io.flotilla.client;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads a point in time as people type it, and as Flotilla and common logs print it. One without a zone is in the clock's. */
@NullMarked
public record TimeParser(Clock clock) {
    /** For help texts and errors. */
    public static final String FORMS =
            "2026-03-01T12:00:00Z, a local 2026-03-01 12:00 or 2026-03-01, a log's timestamp, milliseconds since 1970,"
                    + " or an age such as 30s, 1h30m or 1w";

    private static final int MAX_LENGTH = 200;

    /** Shorter numbers are more likely seconds or offsets, and would silently mean 1970. */
    private static final Pattern EPOCH_MILLIS = Pattern.compile("\\d{12,14}");

    private static final String WEEKDAY = "(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? )?";
    private static final String YEAR = "(?<year>\\d{4})";
    private static final String MONTH = "(?<month>[A-Z]{3,9})";
    private static final String DAY = "(?<day>\\d\\d?)";
    private static final String TIME =
            "(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{0,9}))?)?"
                    + "(?: ?(?<half>[AP]M)\\b)?";
    private static final String ZONE = "(?: ?(?<zone>[A-Z+\\[-].*))?";
    private static final String AFTER_DATE = "(?:(?:[T:]|,? (?:@ |at )?)" + TIME + "|(?= [A-Z])|$)" + ZONE;

    /** Each has all the named groups. */
    private static final List<Pattern> LAYOUTS = Stream.of(
                    WEEKDAY + YEAR + "[-/](?<month>\\d\\d?)[-/]" + DAY + AFTER_DATE, // ISO 8601, log4j, Go, systemd
                    WEEKDAY + DAY + "[ /-]" + MONTH + "[ /-]" + YEAR + AFTER_DATE, // RFC 1123, access logs, Tomcat
                    WEEKDAY + MONTH + " " + DAY + ",? " + YEAR + AFTER_DATE, // JavaScript, Kibana
                    WEEKDAY + MONTH + " " + DAY + " " + TIME + " " + YEAR + ZONE, // Apache's error log, git
                    WEEKDAY + MONTH + " " + DAY + " " + TIME + ZONE + " " + YEAR, // date
                    WEEKDAY + DAY + " " + MONTH + " " + TIME + ZONE + " " + YEAR) // date in Britain
            .map(layout -> Pattern.compile(layout, Pattern.CASE_INSENSITIVE))
            .toList();

    private static final Pattern YEAR_LAST = Pattern.compile("\\d\\d?[./-]\\d\\d?[./-]\\d\\d");
    private static final Pattern PARTIAL =
            Pattern.compile(WEEKDAY + "(?:" + MONTH + " " + DAY + " )?" + TIME, Pattern.CASE_INSENSITIVE);

    /** Throws {@link IllegalArgumentException}, with what to write instead, for a text that is no time or could mean several. */
    public Instant parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw notATime(text.substring(0, MAX_LENGTH) + "...", "write " + FORMS);
        }
        String bare = bare(text);
        Optional<Duration> age = SettingUnits.duration(bare.replaceFirst(" ago$", ""));
        if (age.isPresent()) {
            return clock.instant().minus(age.get());
        }
        if (EPOCH_MILLIS.matcher(bare).matches()) {
            return Instant.ofEpochMilli(Long.parseLong(bare));
        }
        for (Pattern layout : LAYOUTS) {
            Matcher parts = layout.matcher(bare);
            if (parts.matches()) {
                return instant(text, parts);
            }
        }
        if (YEAR_LAST.matcher(bare).lookingAt()) {
            throw notATime(
                    text, "countries order day and month differently, so write the year first, as in 2026-03-01");
        }
        throw notATime(
                text,
                PARTIAL.matcher(bare).matches() ? "write the whole date, as in 2026-03-01 12:00" : "write " + FORMS);
    }

    /** Removes what is copied along: spaces, brackets, quotes, and the console's repetition of the time in UTC. */
    private static String bare(String text) {
        return text.replaceAll("[\\h\\v]+", " ")
                .strip()
                .replaceFirst("^[\\[\"'](.*)[]\"']$", "$1")
                .replaceFirst(" · .*", "");
    }

    private Instant instant(String text, Matcher parts) {
        try {
            LocalDateTime local = LocalDate.of(number(parts, "year"), month(parts.group("month")), number(parts, "day"))
                    .atTime(time(parts));
            String zone = parts.group("zone");
            return local.atZone(zone == null ? clock.getZone() : TimeZones.parse(zone, local, clock.getZone()))
                    .toInstant();
        } catch (DateTimeException e) {
            throw notATime(text, "write " + FORMS);
        } catch (TimeZones.UnclearException e) {
            throw notATime(text, String.valueOf(e.getMessage()));
        }
    }

    private static Month month(String text) {
        if (Character.isDigit(text.charAt(0))) {
            return Month.of(Integer.parseInt(text));
        }
        return Arrays.stream(Month.values())
                .filter(month -> month.name().startsWith(text.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new DateTimeException("no such month"));
    }

    private static LocalTime time(Matcher parts) {
        int hour = number(parts, "hour");
        String half = parts.group("half");
        if (half != null) {
            if (hour > 12) {
                throw new DateTimeException("no such hour");
            }
            hour = hour % 12 + (half.equalsIgnoreCase("PM") ? 12 : 0);
        }
        String nanos = (Objects.requireNonNullElse(parts.group("fraction"), "") + "000000000").substring(0, 9);
        return LocalTime.of(hour, number(parts, "minute"), number(parts, "second"), Integer.parseInt(nanos));
    }

    private static int number(Matcher parts, String group) {
        return Integer.parseInt(Objects.requireNonNullElse(parts.group(group), "0"));
    }

    private static IllegalArgumentException notATime(String text, String advice) {
        return new IllegalArgumentException("'" + text + "' is not a time; " + advice);
    }
}
