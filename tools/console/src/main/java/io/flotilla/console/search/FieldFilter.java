package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.RecordFilter;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applies one {@link Condition} to JSON keys or values, and notes whether any of them had its field. A path through an array tries
 * every element, unless it names one as {@code items[0]}. For one thread.
 */
final class FieldFilter implements RecordFilter {
    private static final Pattern INDEX = Pattern.compile("\\[(\\d{1,9})]");
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Python writes NaN into JSON, and single quotes where it prints a dictionary. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    private final Condition condition;
    private final FieldNames others = new FieldNames();
    private boolean missing = true;

    FieldFilter(Condition condition) {
        this.condition = condition;
    }

    /** Whether no record so far had the field. */
    boolean isMissing() {
        return missing;
    }

    Search.MissingField asMissing() {
        String nearest = others.nearest(condition.path());
        return new Search.MissingField(name(condition.path()), nearest == null ? null : name(nearest));
    }

    private String name(String path) {
        return (condition.onKey() ? "key:" : "") + (path.startsWith(".") ? path.substring(1) : "$" + path);
    }

    @Override
    public boolean matches(Candidate record) {
        return (condition.onKey() ? record.keyForms() : record.valueForms())
                .stream().anyMatch(this::holds);
    }

    private boolean holds(ByteBuf bytes) {
        String text = bytes.toString(UTF_8);
        String json = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        try (JsonParser parser = JSON.createParser(json)) {
            boolean holds = parser.nextToken() != null && find(parser, condition.path());
            if (missing && others.wantsMore()) {
                try (JsonParser again = JSON.createParser(json)) {
                    others.add(again);
                }
            }
            return holds;
        } catch (IOException e) {
            // What is not JSON has no fields.
            return false;
        }
    }

    /** Looks for the rest of the path in the value that the parser stands on. Names may hold dots, as those of Avro's unions do. */
    private boolean find(JsonParser parser, String rest) throws IOException {
        missing &= !rest.isEmpty();
        if (rest.isEmpty() && condition.operator().isEmpty()) {
            return true;
        }
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_ARRAY) {
            return findInArray(parser, rest);
        }
        if (token != JsonToken.START_OBJECT) {
            return rest.isEmpty()
                    && condition.accepts(parser.getText(), token.isBoolean() || token == JsonToken.VALUE_NULL);
        }
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (!rest.startsWith(".") || !rest.startsWith(name, 1)) {
                parser.skipChildren();
            } else if (find(parser, rest.substring(name.length() + 1))) {
                return true;
            }
        }
        return false;
    }

    private boolean findInArray(JsonParser parser, String rest) throws IOException {
        Matcher index = INDEX.matcher(rest);
        int wanted = index.lookingAt() ? Integer.parseInt(index.group(1)) : -1;
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            if (wanted >= 0 && i != wanted) {
                parser.skipChildren();
            } else if (find(parser, wanted < 0 ? rest : rest.substring(index.end()))) {
                return true;
            }
        }
        return false;
    }
}
