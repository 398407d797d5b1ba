package io.flotilla.cli.group;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads and writes the cells of a CSV line, also as spreadsheets save them. */
@NullMarked
final class Cells {
    private static final Pattern PLAIN = Pattern.compile("[\\w.-]+");
    private static final Pattern BLANK_ENDS = Pattern.compile("^\\h+|\\h+$");

    /** Digits, which one kind of separator may group, and decimals that are all zero. */
    private static final Pattern WHOLE_NUMBER =
            Pattern.compile("(\\d+|[1-9]\\d{0,2}([,.'\u2019\\h])(?:\\d{2,3}\\2)*\\d{3})(?:(?!\\2)[.,]0+)?");

    /** Either thousands, or a small number with three decimals. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d{0,2}[.,]000");

    private Cells() {}

    static String quoted(String text) {
        return PLAIN.matcher(text).matches() ? text : '"' + text.replace("\"", "\"\"") + '"';
    }

    /** Returns the cells without their quotes, and without the blanks outside those. */
    static List<String> split(String line, char delimiter) {
        List<String> cells = new ArrayList<>();
        boolean inQuotes = false;
        int start = 0;
        for (int i = 0; i < line.length(); i++) {
            inQuotes ^= line.charAt(i) == '"';
            if (line.charAt(i) == delimiter && !inQuotes) {
                cells.add(unquoted(line.substring(start, i)));
                start = i + 1;
            }
        }
        cells.add(unquoted(line.substring(start)));
        return cells;
    }

    private static String unquoted(String cell) {
        String text = BLANK_ENDS.matcher(cell).replaceAll("");
        return text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"")
                ? text.substring(1, text.length() - 1).replace("\"\"", "\"")
                : text;
    }

    /**
     * Reads a number from 0 to {@code max}, such as {@code 1234}, {@code 1,234} or {@code 1234.0}.
     *
     * @param column names the cell in the message
     * @throws IllegalArgumentException for any other text, and where a spreadsheet may have rounded or changed the number
     */
    static long number(String column, String cell, long max) {
        String text = BLANK_ENDS.matcher(cell).replaceAll("");
        Matcher number = WHOLE_NUMBER.matcher(text);
        String fix = "; write plain digits, which in a spreadsheet is the number format 0";
        if (AMBIGUOUS.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "the " + column + " '" + text + "' may have decimals or thousands" + fix);
        }
        if (!number.matches()) {
            throw new IllegalArgumentException(
                    "the " + column + " '" + text + "' is not a whole number of 0 or more" + fix);
        }
        BigInteger value = new BigInteger(number.group(1).replaceAll("\\D", ""));
        if (value.compareTo(BigInteger.valueOf(max)) > 0) {
            throw new IllegalArgumentException("the " + column + " '" + text + "' is above " + max);
        }
        return value.longValue();
    }
}
