package io.flotilla.client;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the zone of a timestamp for {@link TimeParser}. */
@NullMarked
final class TimeZones {
    /** The offset decides. Go, Java and JavaScript add the zone's name, and Go its monotonic clock. */
    private static final Pattern OFFSET = Pattern.compile("(?:UTC|GMT)?(?<offset>Z|[+-]\\d[\\d:]*)"
            + "(?: [A-Z]{3,5}| [+-]\\d+| ?\\[[\\w/+-]+]| \\([^()]+\\))?(?: m=[+-][\\d.]+)?");

    private static final Pattern REGION = Pattern.compile("\\[?(?<id>[A-Z]\\w+/[\\w/+-]+)]?");
    private static final DateTimeFormatter ABBREVIATION = DateTimeFormatter.ofPattern("zzz", Locale.US);

    /** Only abbreviations with one meaning worldwide, unlike BST, CST, IST and PST. */
    private static final Map<Integer, List<String>> NAMES_BY_HOURS = Map.ofEntries(
            Map.entry(-7, List.of("PDT", "MST")),
            Map.entry(-6, List.of("MDT")),
            Map.entry(-5, List.of("EST")),
            Map.entry(-4, List.of("EDT")),
            Map.entry(0, List.of("UTC", "GMT", "Z", "WET")),
            Map.entry(1, List.of("CET", "WEST")),
            Map.entry(2, List.of("CEST", "EET", "SAST")),
            Map.entry(3, List.of("EEST", "MSK")),
            Map.entry(8, List.of("HKT", "SGT", "AWST")),
            Map.entry(9, List.of("JST", "KST")),
            Map.entry(10, List.of("AEST")),
            Map.entry(11, List.of("AEDT")),
            Map.entry(12, List.of("NZST")),
            Map.entry(13, List.of("NZDT")));

    /** An abbreviation that names no zone, or several. */
    static final class UnclearException extends Exception {
        private static final long serialVersionUID = 1L;

        UnclearException(String name) {
            super("the zone " + name + " is ambiguous or unknown, so write an offset such as +01:00, or UTC");
        }
    }

    private TimeZones() {}

    /**
     * Returns the zone that a text names at a time.
     *
     * @param own the user's zone, whose abbreviation counts even if others share it
     * @throws DateTimeException if the text is no zone
     */
    static ZoneId parse(String text, LocalDateTime time, ZoneId own) throws UnclearException {
        Matcher offset = OFFSET.matcher(text);
        if (offset.matches()) {
            return ZoneOffset.of(offset.group("offset").replaceFirst("^([+-])(\\d:)", "$10$2"));
        }
        Matcher region = REGION.matcher(text);
        if (region.matches()) {
            return ZoneId.of(region.group("id"));
        }
        String name = text.toUpperCase(Locale.ROOT);
        if (!name.matches("[A-Z]{1,5}")) {
            throw new DateTimeException("not a zone");
        }
        for (Map.Entry<Integer, List<String>> names : NAMES_BY_HOURS.entrySet()) {
            if (names.getValue().contains(name)) {
                return ZoneOffset.ofHours(names.getKey());
            }
        }
        for (ZoneOffset valid : own.getRules().getValidOffsets(time)) {
            if (ABBREVIATION.format(ZonedDateTime.ofLocal(time, own, valid)).equals(name)) {
                return valid;
            }
        }
        throw new UnclearException(text);
    }
}
