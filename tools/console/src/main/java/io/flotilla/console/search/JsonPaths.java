package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.flotilla.schemas.text.JsonText;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows a {@link Condition#path} through JSON. A path through an array tries every element, unless it names one as {@code items[0]}. */
final class JsonPaths {
    private static final Pattern INDEX = Pattern.compile("\\[(\\d{1,9})]");

    /** Python writes NaN into JSON, and single quotes where it prints a dictionary. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    private JsonPaths() {}

    /** Receives each value at the end of a path. */
    interface Visitor {
        /** Returns true to end the walk. Otherwise it must leave the parser on the value's last token. */
        boolean visit(JsonParser parser) throws IOException;
    }

    static String text(ByteBuf bytes) {
        return JsonText.withoutByteOrderMark(bytes.toString(UTF_8));
    }

    static JsonParser parser(String json) throws IOException {
        return JSON.createParser(json);
    }

    /** Returns whether the visitor ended the walk. What is not JSON has no fields. */
    static boolean walk(String json, String path, Visitor visitor) {
        try (JsonParser parser = parser(json)) {
            return parser.nextToken() != null && find(parser, path, visitor);
        } catch (IOException e) {
            return false;
        }
    }

    /** Looks for the rest of the path in the value that the parser stands on. Names may hold dots, as those of Avro's unions do. */
    private static boolean find(JsonParser parser, String rest, Visitor visitor) throws IOException {
        if (rest.isEmpty()) {
            return visitor.visit(parser);
        }
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            return parser.hasToken(JsonToken.START_ARRAY) && findInArray(parser, rest, visitor);
        }
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (!rest.startsWith(".") || !rest.startsWith(name, 1)) {
                parser.skipChildren();
            } else if (find(parser, rest.substring(name.length() + 1), visitor)) {
                return true;
            }
        }
        return false;
    }

    static boolean findInArray(JsonParser parser, String rest, Visitor visitor) throws IOException {
        Matcher index = INDEX.matcher(rest);
        int wanted = index.lookingAt() ? Integer.parseInt(index.group(1)) : -1;
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            if (wanted >= 0 && i != wanted) {
                parser.skipChildren();
            } else if (find(parser, wanted < 0 ? rest : rest.substring(index.end()), visitor)) {
                return true;
            }
        }
        return false;
    }
}
