package io.flotilla.cli.output;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Rows that print as a table or as an array of JSON objects. The field {@code newStart} has the heading {@code NEW START}. */
@NullMarked
public final class Listing {
    private final List<String> fields;
    private final List<Map<String, @Nullable Object>> rows = new ArrayList<>();

    public Listing(String... fields) {
        this.fields = List.of(fields);
    }

    /** Adds a row with one cell for each field. A table shows null as a dash, and a collection with commas. */
    public void row(@Nullable Object... cells) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        for (int i = 0; i < cells.length; i++) {
            row.put(fields.get(i), cells[i]);
        }
        rows.add(row);
    }

    /** Returns the same rows without a field. */
    public Listing without(String field) {
        Listing rest = new Listing(
                fields.stream().filter(other -> !other.equals(field)).toArray(String[]::new));
        rows.forEach(row -> rest.row(rest.fields.stream().map(row::get).toArray()));
        return rest;
    }

    /** The rows, for {@link Json}. */
    public List<Map<String, @Nullable Object>> rows() {
        return rows;
    }

    public void print(PrintWriter out, boolean json) {
        if (json) {
            out.println(Json.of(rows));
            return;
        }
        Table table = new Table(fields.stream().map(Listing::heading).toArray());
        rows.forEach(row ->
                table.row(fields.stream().map(field -> text(row.get(field))).toArray()));
        table.print(out);
    }

    public static String text(@Nullable Object cell) {
        if (cell instanceof Collection<?> items) {
            return items.isEmpty() ? "-" : items.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return cell == null ? "-" : cell.toString();
    }

    private static String heading(String field) {
        return field.replaceAll("([A-Z])", " $1").toUpperCase(Locale.ROOT);
    }
}
