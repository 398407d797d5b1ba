package io.flotilla.client;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final String CLOCK = "\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d*)?)?(?: ?[AP]M\\b)?";

    /** Splits a timestamp. Git writes the year between the time and the zone, and {@code date} writes it last. */
    private static final Pattern PARTS = Pattern.compile(
            WEEKDAY + "(?<date>.+?)(?:(?:[T:]|,? (?:@ |at )?)(?<time>" + CLOCK
                    + ")|(?<=\\d{4}|[-/]\\d\\d?)(?= [A-Z])|$)"
                    + "(?<year> \\d{4})?(?: ?(?<zone>[A-Z+\\[-].*?))?(?<lastYear> \\d{4})?",
            Pattern.CASE_INSENSITIVE);

    private static final DateTimeFormatter DATE = strict(new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[uuuu-M-d][uuuu/M/d]") // ISO 8601, log4j, Go, systemd
            .appendPattern("[d MMMM uuuu][d MMM uuuu][d/MMM/uuuu][d-MMM-uuuu]") // RFC 1123, access logs, Tomcat
            .appendPattern("[MMMM d[,] uuuu][MMM d[,] uuuu]")); // JavaScript, Kibana, git, date

    private static final DateTimeFormatter SECONDS = new DateTimeFormatterBuilder()
            .appendPattern(":ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .toFormatter(Locale.US);
    private static final DateTimeFormatter TIME = strict(new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[h:mm")
            .appendOptional(SECONDS)
            .appendPattern("[ ]a][H:mm")
            .appendOptional(SECONDS)
            .appendPattern("]"));

    private static final Pattern YEAR_LAST = Pattern.compile("\\d\\d?[./-]\\d\\d?[./-]\\d\\d");
    private static final Pattern PARTIAL =
            Pattern.compile(WEEKDAY + "(?:[A-Z]{3,9} \\d\\d? )?" + CLOCK, Pattern.CASE_INSENSITIVE);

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
        if (YEAR_LAST.matcher(bare).lookingAt()) {
            throw notATime(
                    text, "countries order day and month differently, so write the year first, as in 2026-03-01");
        }
        if (PARTIAL.matcher(bare).matches()) {
            throw notATime(text, "write the whole date, as in 2026-03-01 12:00");
        }
        try {
            return instant(bare);
        } catch (DateTimeException e) {
            throw notATime(text, "write " + FORMS);
        } catch (TimeZones.UnclearException e) {
            throw notATime(text, String.valueOf(e.getMessage()));
        }
    }

    /** Removes what is copied along: spaces, brackets, quotes, and the console's repetition of the time in UTC. */
    private static String bare(String text) {
        return text.replaceAll("[\\h\\v]+", " ")
                .strip()
                .replaceFirst("^[\\[\"'](.*)[]\"']$", "$1")
                .replaceFirst(" · .*", "");
    }

    private Instant instant(String timestamp) throws TimeZones.UnclearException {
        Matcher parts = PARTS.matcher(timestamp);
        if (!parts.matches()) {
            throw new DateTimeException("no timestamp");
        }
        String date = parts.group("date")
                + Objects.toString(parts.group("year"), "")
                + Objects.toString(parts.group("lastYear"), "");
        String time = Objects.toString(parts.group("time"), "0:00").replace(',', '.');
        // British English abbreviates September with four letters.
        LocalDateTime local = LocalDate.parse(date.replaceFirst("(?i)\\bSept\\b", "Sep"), DATE)
                .atTime(LocalTime.parse(time, TIME));
        String zone = parts.group("zone");
        return local.atZone(zone == null ? clock.getZone() : TimeZones.parse(zone, local, clock.getZone()))
                .toInstant();
    }

    private static DateTimeFormatter strict(DateTimeFormatterBuilder layouts) {
        return layouts.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT);
    }

    private static IllegalArgumentException notATime(String text, String advice) {
        return new IllegalArgumentException("'" + text + "' is not a time; " + advice);
    }
}
