package io.flotilla.console.records;

import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Projection;
import io.flotilla.console.search.HeaderField;
import io.flotilla.console.search.JsonField;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The fields that a list or a CSV file shows in place of the value: each parameter {@code column} names a {@link JsonField}, or a
 * header as {@code header:NAME}. It also notes which fields the listed records have, to offer them. For one thread and one page.
 */
public final class Columns implements Projection {
    private static final int MAX_COLUMNS = 12;

    /** A sample decodes its record a second time. */
    private static final int MAX_SAMPLES = 50;

    private static final int MAX_OFFERED_FIELDS = 150;
    private static final int MAX_OFFERED_HEADERS = 50;

    private final List<String> names;
    private final List<Function<Candidate, List<String>>> readers;
    private final Set<String> seenFields = new LinkedHashSet<>();
    private final Set<String> seenHeaders = new LinkedHashSet<>();
    private int samplesLeft;

    /** @param offers whether to note the fields of records */
    Columns(List<String> names, boolean offers) {
        if (names.size() > MAX_COLUMNS) {
            throw Refusal.badInput("Choose at most %d columns, not %d.".formatted(MAX_COLUMNS, names.size()));
        }
        if (names.stream().anyMatch(name -> name.length() > JsonField.MAX_NAME_CHARS)) {
            throw Refusal.badInput("A column's name may have at most " + JsonField.MAX_NAME_CHARS + " characters.");
        }
        this.names = names;
        this.readers = names.stream().map(Columns::reader).toList();
        this.samplesLeft = offers ? MAX_SAMPLES : 0;
    }

    /** Returns the names that a request asks for, in order and unchecked. */
    public static List<String> chosen(Visit visit) {
        return visit.texts("column").stream()
                .filter(name -> !name.isBlank())
                .distinct()
                .toList();
    }

    private static Function<Candidate, List<String>> reader(String name) {
        return name.startsWith(HeaderField.PREFIX)
                ? new HeaderField(name.substring(HeaderField.PREFIX.length()))::valuesIn
                : new JsonField(name)::valuesIn;
    }

    /** Empty if the list shows whole values. */
    public List<String> names() {
        return names;
    }

    /** Returns the other fields and headers of the records so far. */
    public List<String> offered() {
        return Stream.concat(seenFields.stream(), seenHeaders.stream())
                .filter(name -> !names.contains(name))
                .toList();
    }

    /** Returns a text for each column, which is empty if the record lacks the field. */
    List<String> whole(Candidate record) {
        return readers.stream()
                .map(reader -> String.join(", ", reader.apply(record)))
                .toList();
    }

    @Override
    public List<String> cells(Candidate record) {
        if (samplesLeft > 0) {
            samplesLeft--;
            note(JsonField.namesIn(record, MAX_OFFERED_FIELDS).stream(), seenFields, MAX_OFFERED_FIELDS);
            note(
                    record.headers().stream().map(header -> HeaderField.PREFIX + header.key()),
                    seenHeaders,
                    MAX_OFFERED_HEADERS);
        }
        return whole(record).stream().map(Rendering::shortened).toList();
    }

    private static void note(Stream<String> found, Set<String> seen, int max) {
        found.filter(name -> name.length() <= JsonField.MAX_NAME_CHARS)
                .takeWhile(name -> seen.size() < max)
                .forEach(seen::add);
    }
}
