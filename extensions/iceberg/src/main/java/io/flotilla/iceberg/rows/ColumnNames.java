package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.DataType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Decides which column of one struct holds which field. Engines ignore case and dislike punctuation, so several fields can want one name.
 * Each column's comment therefore names its field, and the field keeps that column whatever later schemas add or reorder.
 */
final class ColumnNames {
    static final int NO_COLUMN = -1;

    private static final String COMMENT = "Field: ";
    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{Nd}_]|[^\\x{0}-\\x{FFFF}]");
    /** Iceberg names the parts of maps and lists so, and cannot query a table that has them in another case too. */
    private static final Set<String> PATH_STEPS = Set.of("key", "value", "element");
    /** Glue allows 255 characters. */
    private static final int MAX_NAME_CHARS = 240;

    private final List<NestedField> columns;
    private final boolean topLevel;
    /** Positions by lower-case name; {@link #NO_COLUMN} for a name that {@link #newName} gave out. */
    private final Map<String, Integer> byName = new HashMap<>();

    private final Map<String, Integer> byComment = new HashMap<>();

    ColumnNames(List<NestedField> columns, boolean topLevel) {
        this.columns = columns;
        this.topLevel = topLevel;
        for (int i = 0; i < columns.size(); i++) {
            NestedField column = columns.get(i);
            // An older release may have given a field a name that is reserved now.
            if (!isReserved(column.name()) || namesField(column)) {
                byName.put(lowerCase(column.name()), i);
                byComment.putIfAbsent(String.valueOf(column.doc()), i);
            }
        }
    }

    static String comment(DataType.Field field) {
        return COMMENT + new String(field.name().getBytes(UTF_8), UTF_8);
    }

    static boolean namesField(NestedField column) {
        return String.valueOf(column.doc()).startsWith(COMMENT);
    }

    /** Returns for each field the position of its column, or {@link #NO_COLUMN}. No two fields get the same column. */
    int[] match(List<DataType.Field> fields) {
        Set<Integer> taken = new HashSet<>();
        int[] positions = new int[fields.size()];
        for (int i = 0; i < positions.length; i++) {
            Integer position = byComment.get(comment(fields.get(i)));
            positions[i] = position != null && taken.add(position) ? position : NO_COLUMN;
        }
        for (int i = 0; i < positions.length; i++) {
            if (positions[i] == NO_COLUMN) {
                positions[i] = matchByName(fields.get(i), taken);
            }
        }
        return positions;
    }

    /** Returns a name that no column has yet, and remembers it. */
    String newName(DataType.Field field) {
        for (int attempt = 1; ; attempt++) {
            String name = candidate(field, attempt);
            if (!isReserved(name) && byName.putIfAbsent(lowerCase(name), NO_COLUMN) == null) {
                return name;
            }
        }
    }

    /** Finds a column whose comment is gone, or whose field has changed its case. */
    private int matchByName(DataType.Field field, Set<Integer> taken) {
        for (int attempt = 1; ; attempt++) {
            String name = candidate(field, attempt);
            if (isReserved(name)) {
                continue;
            }
            int position = byName.getOrDefault(lowerCase(name), NO_COLUMN);
            if (position == NO_COLUMN) {
                return NO_COLUMN;
            }
            String comment = String.valueOf(columns.get(position).doc());
            if ((!comment.startsWith(COMMENT) || comment.equalsIgnoreCase(comment(field))) && taken.add(position)) {
                return position;
            }
        }
    }

    private String candidate(DataType.Field field, int attempt) {
        String start = field.name().substring(0, Math.min(field.name().length(), MAX_NAME_CHARS));
        String name = PUNCTUATION.matcher(start).replaceAll("_");
        if (!topLevel && PATH_STEPS.contains(lowerCase(name))) {
            name = lowerCase(name);
        }
        return (name.isEmpty() || Character.isDigit(name.charAt(0)) ? "_" : "")
                + name
                + (attempt == 1 ? "" : "_" + attempt);
    }

    private boolean isReserved(String name) {
        return topLevel && TableLayout.isReserved(lowerCase(name));
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
