package io.flotilla.schemas.protobuf;

import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;

/**
 * Collects JSON, and stops its printer at the limits of size and depth; the printer parses each {@code Any} only as it reaches it. Also undoes
 * the printer's escapes for HTML, so that people can search the text for {@code <} or {@code =}.
 */
final class BoundedJson implements Appendable {
    private static final int ESCAPE_CHARS = 6;

    private final SchemaLimits limits;
    private final StringBuilder out = new StringBuilder();
    private int depth;
    private boolean inString;
    /** Where the last escape began. */
    private int escape = Integer.MIN_VALUE;

    BoundedJson(SchemaLimits limits) {
        this.limits = limits;
    }

    @Override
    public Appendable append(CharSequence text) throws IOException {
        return append(text, 0, text.length());
    }

    @Override
    public Appendable append(CharSequence text, int start, int end) throws IOException {
        for (int i = start; i < end; i++) {
            append(text.charAt(i));
        }
        return this;
    }

    @Override
    public Appendable append(char c) throws IOException {
        int position = out.length();
        if (position >= limits.maxDecodedChars()) {
            throw new IOException("it would have more than " + limits.maxDecodedChars() + " characters");
        }
        out.append(c);
        if (position == escape + 1) {
            return this;
        }
        if (c == '"') {
            inString = !inString;
        } else if (c == '\\') {
            escape = position;
        } else if (position == escape + ESCAPE_CHARS - 1 && out.charAt(escape + 1) == 'u') {
            unescape();
        } else if (!inString && c == '}') {
            depth--;
        } else if (!inString && c == '{' && ++depth > limits.maxDepth()) {
            throw new IOException("it is nested deeper than " + limits.maxDepth() + " levels");
        }
        return this;
    }

    /** Appends a comma, unless an object or array has just begun. */
    void separate() throws IOException {
        char last = out.charAt(out.length() - 1);
        if (last != '{' && last != '[') {
            append(',');
        }
    }

    private void unescape() {
        char c = (char) Integer.parseInt(out, escape + 2, out.length(), 16);
        if ("<>&='".indexOf(c) >= 0) {
            out.setLength(escape);
            out.append(c);
        }
        escape = Integer.MIN_VALUE;
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
