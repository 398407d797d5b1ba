package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The lines of a text as editors save it: without its byte order mark, and refused where they would be misread. */
@NullMarked
final class TextLines {
    private static final byte[] UTF_8_BOM = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
    private static final byte[] UTF_16LE_BOM = {(byte) 0xFF, (byte) 0xFE};
    private static final byte[] UTF_16BE_BOM = {(byte) 0xFE, (byte) 0xFF};
    private static final byte[] UTF_32BE_BOM = {0, 0, (byte) 0xFE, (byte) 0xFF};

    private TextLines() {}

    /**
     * Checks the start of the input and returns its first line, or null if it is empty.
     *
     * @throws CommandException if the input is UTF-16, or ends its lines with CR alone
     */
    static byte @Nullable [] first(LineReader lines) throws IOException {
        byte[] line = lines.next();
        if (line == null) {
            return null;
        }
        if (isUtf16(line)) {
            throw refusal("the input is UTF-16 (or UTF-32) text", "iconv -f UTF-16 -t UTF-8");
        }
        if (contains(line, '\r') && lines.isAtEnd()) {
            throw refusal("the lines of the input end with CR alone, so they would be one record", "tr '\\r' '\\n'");
        }
        if (!startsWith(line, UTF_8_BOM)) {
            return line;
        }
        boolean onlyTheMark = line.length == UTF_8_BOM.length && lines.isAtEnd();
        return onlyTheMark ? null : Arrays.copyOfRange(line, UTF_8_BOM.length, line.length);
    }

    static boolean isBlank(byte[] line) {
        for (byte b : line) {
            if (b != ' ' && b != '\t') {
                return false;
            }
        }
        return true;
    }

    private static CommandException refusal(String cause, String converter) {
        return new CommandException(cause + "; nothing was written\nconvert it, for example with " + converter
                + ", or send its bytes unchanged with --raw");
    }

    /** Without a byte order mark, UTF-16 shows by a zero in most of its even bytes and none of its odd ones, or the reverse. */
    private static boolean isUtf16(byte[] line) {
        if (startsWith(line, UTF_16LE_BOM) || startsWith(line, UTF_16BE_BOM) || startsWith(line, UTF_32BE_BOM)) {
            return true;
        }
        int[] zeros = new int[2];
        for (int i = 0; i < line.length; i++) {
            zeros[i % 2] += line[i] == 0 ? 1 : 0;
        }
        return Math.min(zeros[0], zeros[1]) == 0 && Math.max(zeros[0], zeros[1]) > Math.max(1, line.length / 4);
    }

    private static boolean startsWith(byte[] line, byte[] prefix) {
        return line.length >= prefix.length && Arrays.equals(line, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static boolean contains(byte[] line, char character) {
        for (byte b : line) {
            if (b == character) {
                return true;
            }
        }
        return false;
    }
}
