package io.flotilla.console.web;

import io.flotilla.wire.text.Amounts;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes figures for people. Null, which means unknown, becomes a dash. */
public final class Formats {
    private static final String UNKNOWN = "–";
    private static final Pattern PLAIN_WORD = Pattern.compile("[a-z']+[,:;.]?( |$)");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Formats() {}

    /** Returns a text such as {@code 12,345}. */
    public static String number(@Nullable Number number) {
        return number == null ? UNKNOWN : String.format(Locale.ROOT, "%,d", number.longValue());
    }

    /** Like {@link #number}, for figures of the protocol, where -1 means unknown. */
    public static String known(long number) {
        return number < 0 ? UNKNOWN : number(number);
    }

    /** Returns a text such as {@code 1.5 GiB}. */
    public static String bytes(@Nullable Long bytes) {
        return bytes == null || bytes < 0 ? UNKNOWN : Amounts.bytes(bytes);
    }

    /** Returns a text such as {@code 1 topic} or {@code 1,200 topics}. */
    public static String count(long count, String noun) {
        return number(count) + " " + noun + (count == 1 ? "" : "s");
    }

    public static String time(long epochMillis) {
        return TIME.format(Instant.ofEpochMilli(epochMillis));
    }

    /** Returns the items with commas between them. */
    public static String list(Collection<?> items) {
        return items.isEmpty() ? UNKNOWN : items.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Gives a message a full stop, and a capital unless it begins with a name such as {@code orders-0} or {@code retention.ms}. */
    public static String sentence(String text) {
        if (text.isEmpty()) {
            return text;
        }
        String capitalized =
                PLAIN_WORD.matcher(text).lookingAt() ? Character.toUpperCase(text.charAt(0)) + text.substring(1) : text;
        return capitalized + (text.endsWith(".") ? "" : ".");
    }
}
