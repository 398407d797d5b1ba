package io.flotilla.console.search;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.flotilla.client.records.Candidate;
import io.netty.buffer.ByteBuf;
import java.io.IOException;

/** Applies a condition to JSON keys or values. */
final class FieldFilter implements ConditionFilter {
    private final Condition condition;
    private final FieldNames others = new FieldNames();
    private boolean missing = true;

    FieldFilter(Condition condition) {
        this.condition = condition;
    }

    @Override
    public boolean isMissing() {
        return missing;
    }

    @Override
    public Search.MissingField asMissing() {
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
        String json = JsonPaths.text(bytes);
        boolean holds = JsonPaths.walk(json, condition.path(), this::accepts);
        if (missing && others.wantsMore()) {
            try (JsonParser parser = JsonPaths.parser(json)) {
                others.add(parser);
            } catch (IOException e) {
                // What is not JSON has no fields.
            }
        }
        return holds;
    }

    private boolean accepts(JsonParser parser) throws IOException {
        missing = false;
        if (condition.operator().isEmpty()) {
            return true;
        }
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_ARRAY) {
            return JsonPaths.findInArray(parser, "", this::accepts);
        }
        parser.skipChildren();
        return token != JsonToken.START_OBJECT
                && condition.accepts(parser.getText(), token.isBoolean() || token == JsonToken.VALUE_NULL);
    }
}
