package io.flotilla.cli.records;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Joins the lines of an indented JSON object or array. */
@NullMarked
final class JsonLines {
    private int depth;

    /** The last byte that is not white space. */
    private byte last;

    private JsonLines() {}

    /**
     * Returns a line together with those that complete its JSON. It stops early at what cannot be JSON, and leaves that to the parser.
     *
     * @param from where the JSON starts in the first line
     */
    static byte[] complete(byte[] first, int from, LineReader lines) throws IOException {
        JsonLines json = new JsonLines();
        if (!json.continuesAfter(first, from)) {
            return first;
        }
        long start = lines.count();
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.writeBytes(first);
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            whole.write('\n');
            whole.writeBytes(line);
            if (whole.size() > LineReader.MAX_LINE_BYTES) {
                throw new IOException(
                        "the JSON from line " + start + " on is longer than " + LineReader.MAX_LINE_BYTES + " bytes");
            }
            if (!json.continuesAfter(line, 0)) {
                break;
            }
        }
        return whole.toByteArray();
    }

    /** Whether a line looks like the first of an indented object or array. */
    static boolean isUnfinished(byte[] line) {
        int start = 0;
        int end = line.length - 1;
        while (start <= end && (line[start] == ' ' || line[start] == '\t')) {
            start++;
        }
        while (start < end && (line[end] == ' ' || line[end] == '\t')) {
            end--;
        }
        if (start > end || line[end] == '}' || line[end] == ']') {
            return false;
        }
        // A line of a log may also open a bracket, but does not end like this.
        boolean opens = line[start] == '{' || (line[start] == '[' && "[{,".indexOf(line[end]) >= 0);
        return opens && new JsonLines().continuesAfter(line, start);
    }

    private boolean continuesAfter(byte[] line, int from) {
        boolean inString = false;
        for (int i = from; i < line.length; i++) {
            byte b = line[i];
            if (inString) {
                i += b == '\\' ? 1 : 0;
                inString = b != '"';
            } else if (b == '{' || b == '[') {
                if (depth++ > 0 && last != ':' && last != ',' && last != '[') {
                    // The value before this one was cut off.
                    return false;
                }
            } else if (b == '}' || b == ']') {
                depth--;
            } else {
                inString = b == '"';
            }
            last = b == ' ' || b == '\t' ? last : b;
        }
        return depth > 0 && !inString;
    }
}
