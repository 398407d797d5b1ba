package io.flotilla.wire.text;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Writes sizes, durations and counts for people. */
@NullMarked
public final class Amounts {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    private Amounts() {}

    /** Returns a text such as {@code 1.5 GiB}, or {@code -} for a negative size, which means unknown. */
    public static String bytes(long bytes) {
        if (bytes < 1024) {
            return bytes < 0 ? "-" : bytes + " B";
        }
        int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, unit), UNITS.get(unit));
    }

    /** Returns a text such as {@code 40 s}, {@code 3 min}, {@code 2 h 5 min} or {@code 6 d 3 h}. */
    public static String duration(Duration duration) {
        if (duration.toSeconds() < 120) {
            return duration.toSeconds() + " s";
        }
        if (duration.toDays() >= 2) {
            return duration.toDays() + " d " + duration.toHoursPart() + " h";
        }
        return (duration.toHours() == 0 ? "" : duration.toHours() + " h ") + duration.toMinutesPart() + " min";
    }

    /** Returns a text such as {@code 12,345}. */
    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Returns a text such as {@code 1 replica} or {@code 2 replicas}. */
    public static String count(long count, String noun) {
        return count(count, noun, noun + "s");
    }

    /** For a noun whose plural is not formed with an s. */
    public static String count(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }

    /** {@code broker 1}, {@code brokers 1 and 2}, {@code brokers 1, 2 and 3}. */
    public static String brokers(Collection<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + ids(ids);
    }

    /** {@code 1}, {@code 1 and 2}, {@code 1, 2 and 3}. */
    public static String ids(Collection<Integer> ids) {
        List<String> words = ids.stream().map(String::valueOf).toList();
        if (words.size() < 2) {
            return String.join("", words);
        }
        int last = words.size() - 1;
        return String.join(", ", words.subList(0, last)) + " and " + words.get(last);
    }
}
