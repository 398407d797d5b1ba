package io.flotilla.wire.text;

import java.util.regex.Pattern;

/** Keeps text that clients or peers choose from breaking a message's line, reordering it, or steering a terminal. */
public final class ControlCharacters {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private ControlCharacters() {}

    /** Replaces each control character, format character and line separator with a question mark. */
    public static String hide(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }
}
