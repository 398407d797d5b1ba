package io.flotilla.console.records;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of indented JSON, in pieces that a page colors.
 *
 * @param inside the lines that fold away under this one, with the closing bracket; empty unless it opens an object or array
 */
public record JsonLine(List<Piece> pieces, List<JsonLine> inside) {
    /** Browsers get slow with more elements, so longer JSON stays plain. */
    private static final int MAX_LINES = 5_000;

    private static final int MAX_FOLD_DEPTH = 30;

    /** The last string of an excerpt may lack its end. */
    private static final Pattern PIECE = Pattern.compile(
            "(?<string>\"(?:[^\"\\\\]++|\\\\.?)*+\"?)|(?<number>[-\\d][-+.\\w]*+)|(?<literal>[a-z]++)|[^-\"\\da-z]++");

    /** The kind is {@code name}, {@code string}, {@code number} or {@code literal}; empty for punctuation and spaces. */
    public record Piece(String kind, String text) {}

    /** Splits what {@link Rendering#json} wrote, and loses no character but the line breaks. Returns nothing if it is too long. */
    static List<JsonLine> of(String indented) {
        List<String> lines = indented.lines().limit(MAX_LINES + 1L).toList();
        return lines.size() > MAX_LINES ? List.of() : untilClosed(lines.iterator(), 0);
    }

    private static List<JsonLine> untilClosed(Iterator<String> lines, int depth) {
        List<JsonLine> block = new ArrayList<>();
        int unfolded = 0;
        while (lines.hasNext()) {
            String line = lines.next();
            boolean opens = line.endsWith("{") || line.endsWith("[");
            boolean folds = opens && depth < MAX_FOLD_DEPTH;
            block.add(new JsonLine(pieces(line), folds ? untilClosed(lines, depth + 1) : List.of()));
            boolean closes =
                    line.stripLeading().startsWith("}") || line.stripLeading().startsWith("]");
            unfolded += (opens && !folds ? 1 : 0) - (closes ? 1 : 0);
            if (unfolded < 0 && depth > 0) {
                break;
            }
        }
        return block;
    }

    private static List<Piece> pieces(String line) {
        List<Piece> pieces = new ArrayList<>();
        for (Matcher piece = PIECE.matcher(line); piece.find(); ) {
            String kind = piece.group("string") != null
                    ? (line.startsWith(":", piece.end()) ? "name" : "string")
                    : piece.group("number") != null ? "number" : piece.group("literal") != null ? "literal" : "";
            pieces.add(new Piece(kind, piece.group()));
        }
        return pieces;
    }
}
