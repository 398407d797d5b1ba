package io.flotilla.console.search;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.flotilla.client.records.Candidate;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** A field of JSON keys or values, named as in a condition: {@code customer.id} or {@code key:region}. Immutable. */
public final class JsonField {
    /** The longest name that {@link #namesIn} returns. */
    public static final int MAX_NAME_CHARS = 200;

    private static final String KEY = "key:";

    /** A name that would read as notation, or that a form would not send back as it is. */
    private static final Pattern NEEDS_QUOTES =
            Pattern.compile("^$|^[\\s$.]|\\s$|[\\[:\\p{Cntrl}" + Condition.OPENING_QUOTES + "]");

    private final boolean onKey;
    private final String path;

    /** Every text names a field. Unlike in a condition, spaces and operators need no quotes. */
    public JsonField(String name) {
        String typed = name.strip();
        this.onKey = typed.startsWith(KEY);
        this.path = Condition.path(onKey ? typed.substring(KEY.length()) : typed);
    }

    /** Returns strings without their quotes, and all else as it is written. A path through an array can have several values. */
    public List<String> valuesIn(Candidate record) {
        List<ByteBuf> forms = onKey ? record.keyForms() : record.valueForms();
        List<String> values = new ArrayList<>();
        // The last form is the plainest: it has Protobuf's defaults, and no names of Avro's union branches.
        for (int i = forms.size() - 1; i >= 0 && values.isEmpty(); i--) {
            String json = JsonPaths.text(forms.get(i));
            JsonPaths.walk(json, path, parser -> {
                values.add(read(parser, json));
                return false;
            });
        }
        return values;
    }

    private static String read(JsonParser parser, String json) throws IOException {
        if (parser.currentToken().isScalarValue()) {
            return parser.getText();
        }
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren();
        return json.substring(start, (int) parser.currentTokenLocation().getCharOffset() + 1);
    }

    /** Returns the names of the first fields that hold no further fields: those of the value, then those of the key. */
    public static Set<String> namesIn(Candidate record, int max) {
        Set<String> names = new LinkedHashSet<>();
        addNames(record.valueForms(), "", names, max);
        addNames(record.keyForms(), KEY, names, max);
        return names;
    }

    private static void addNames(List<ByteBuf> forms, String prefix, Set<String> names, int max) {
        if (!forms.isEmpty()) {
            JsonPaths.walk(JsonPaths.text(forms.getLast()), "", parser -> {
                addNames(parser, prefix, "", names, max);
                return true;
            });
        }
    }

    private static void addNames(JsonParser parser, String prefix, String path, Set<String> names, int max)
            throws IOException {
        if (names.size() >= max || prefix.length() + path.length() > MAX_NAME_CHARS) {
            parser.skipChildren();
        } else if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                addNames(parser, prefix, path, names, max);
            }
        } else if (parser.hasToken(JsonToken.START_OBJECT)) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                addNames(parser, prefix, (path.isEmpty() ? "" : path + ".") + spelled(name), names, max);
            }
        } else if (!path.isEmpty()) {
            names.add(prefix + path);
        }
    }

    private static String spelled(String name) {
        return NEEDS_QUOTES.matcher(name).find()
                ? "\"" + new String(JsonStringEncoder.getInstance().quoteAsString(name)) + "\""
                : name;
    }
}
