package io.flotilla.console.search;

import io.flotilla.client.ClientException;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.RecordFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A search for text and for conditions on JSON fields and headers; a record must match both. Bad input, and a regular expression that takes too
 * long, is a {@link ClientException}. It remembers which fields it has seen, so use one for each run. For one thread.
 */
public final class Search implements RecordFilter {
    private static final int MAX_CHARS = 200;

    private final RecordFilter key;
    private final RecordFilter text;
    private final List<ConditionFilter> fields;
    private long examined;

    /**
     * A field of a condition that no examined record has.
     *
     * @param nearest a field with a similar name that a record has
     */
    public record MissingField(String name, @Nullable String nearest) {
        public String message() {
            return "No searched record has the field `" + name + "`."
                    + (nearest == null ? "" : " Did you mean `" + nearest + "`?");
        }
    }

    /**
     * An empty text, and empty conditions, match every record.
     *
     * @param match how to read {@code text}: {@code exact} (the default), {@code nocase} or {@code regex}
     */
    public Search(String text, String match, String conditions) {
        this(text, match, conditions, ALL);
    }

    /** Searches only the records that {@code key} accepts. */
    public Search(String text, String match, String conditions, RecordFilter key) {
        this.key = key;
        if (text.length() > MAX_CHARS || conditions.length() > MAX_CHARS) {
            throw ClientException.fatal("Search for at most " + MAX_CHARS + " characters.");
        }
        this.text = text.isEmpty() ? ALL : new TextFilter(text, match);
        this.fields =
                Condition.parseAll(conditions).stream().map(ConditionFilter::of).toList();
    }

    /** Whether it asks for nothing. */
    public boolean isEmpty() {
        return key.equals(ALL) && text.equals(ALL) && fields.isEmpty();
    }

    @Override
    public boolean matches(Candidate record) {
        if (!key.matches(record)) {
            return false;
        }
        examined++;
        boolean matches = true;
        for (ConditionFilter field : fields) {
            // A field must not count as missing only because an earlier condition failed.
            if (matches || field.isMissing()) {
                matches &= field.matches(record);
            }
        }
        return matches && text.matches(record);
    }

    /** How many records it has examined. */
    public long examined() {
        return examined;
    }

    /** Before the first record, these are all fields. */
    public List<MissingField> missingFields() {
        return fields.stream()
                .filter(ConditionFilter::isMissing)
                .map(ConditionFilter::asMissing)
                .distinct()
                .toList();
    }
}
