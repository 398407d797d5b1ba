package io.flotilla.cli.output;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Makes visible the characters with which users' text could steer a terminal or forge a line: control characters, Unicode's line
 * separators, and overrides of the writing direction. Those that JSON leaves raw get JSON's notation, so escaped JSON stays valid.
 */
@NullMarked
public final class Escapes {
    private static final String UNSAFE = "\\p{Cc}\\u2028-\\u202e\\u2066-\\u2069";
    private static final Pattern IN_LINE = Pattern.compile("[" + UNSAFE + "]");
    private static final Pattern IN_TEXT = Pattern.compile("[" + UNSAFE + "&&[^\\n\\t]]");

    private Escapes() {}

    /** Returns text that stays on one line. */
    public static String line(String text) {
        return IN_LINE.matcher(text).replaceAll(Escapes::escape);
    }

    /** Like {@link #line}, but keeps newlines and tabs. */
    public static String text(String text) {
        return IN_TEXT.matcher(text).replaceAll(Escapes::escape);
    }

    private static String escape(MatchResult match) {
        int c = match.group().charAt(0);
        return c == '\n' ? "\\\\n" : (c < ' ' ? "\\\\x%02x" : "\\\\u%04x").formatted(c);
    }
}
