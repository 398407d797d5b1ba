package io.flotilla.console.search;

import java.util.HexFormat;

/** Resolves the escapes of JSON strings in any text, which need not be valid JSON. */
final class JsonEscapes {
    private static final String LETTERS = "\"'\\/bfnrt";
    private static final String MEANINGS = "\"'\\/\b\f\n\r\t";
    private static final int HEX_DIGITS = 4;

    private JsonEscapes() {}

    /** Also resolves an escaped single quote. A backslash that starts no escape stays. */
    static String resolve(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at++);
            int letter = c == '\\' && at < text.length() ? LETTERS.indexOf(text.charAt(at)) : -1;
            if (letter >= 0) {
                c = MEANINGS.charAt(letter);
                at++;
            } else if (c == '\\' && text.startsWith("u", at) && isHex(text, at + 1)) {
                c = (char) HexFormat.fromHexDigits(text, at + 1, at + 1 + HEX_DIGITS);
                at += 1 + HEX_DIGITS;
            }
            plain.append(c);
        }
        return plain.toString();
    }

    private static boolean isHex(String text, int from) {
        return from + HEX_DIGITS <= text.length()
                && text.substring(from, from + HEX_DIGITS).chars().allMatch(HexFormat::isHexDigit);
    }
}
