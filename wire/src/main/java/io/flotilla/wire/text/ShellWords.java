package io.flotilla.wire.text;

import java.util.regex.Pattern;

/** Writes users' text into commands that an operator pastes into a shell. */
public final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("\\w[\\w.:/-]*");

    private ShellWords() {}

    /** Returns an option with its value. The equals sign keeps a value such as {@code -x} or {@code @file} a value. */
    public static String option(String name, String value) {
        return PLAIN.matcher(value).matches() ? name + " " + value : name + "='" + value.replace("'", "'\\''") + "'";
    }
}
