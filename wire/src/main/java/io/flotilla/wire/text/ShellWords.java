package io.flotilla.wire.text;

import java.util.regex.Pattern;

/** Writes the words of a command that a message suggests, so that a POSIX shell passes them on unchanged. */
public final class ShellWords {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");
    private static final Pattern PLAIN_VALUE = Pattern.compile("\\w[\\w.:@/+-]*");

    private ShellWords() {}

    /** Returns a word, in quotes if it needs them. */
    public static String word(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : quoted(word);
    }

    /** Returns an option with its value. The equals sign keeps a value such as {@code -x} or {@code @file} a value. */
    public static String option(String name, String value) {
        return PLAIN_VALUE.matcher(value).matches() ? name + " " + value : name + "=" + quoted(value);
    }

    /** Returns a word in quotes, also if it needs none. */
    public static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
