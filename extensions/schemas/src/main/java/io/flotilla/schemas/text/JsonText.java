package io.flotilla.schemas.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads JSON into trees of limited depth, with exact numbers of limited size. Thread-safe. */
public final class JsonText {
    /** Arithmetic on 1e999999999 would take minutes. Jackson limits a number's digits to as many. */
    public static final int MAX_EXPONENT = 1000;

    private static final int MAX_EXCERPT_CHARS = 200;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    static final JsonFactory DATA = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();
    private static final JsonFactory SCHEMAS =
            DATA.rebuild().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    /** The control characters that JSON does not escape: DEL and C1. */
    private static final Pattern RAW_CONTROL = Pattern.compile("[\\x7f-\\x9f]");

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private JsonText() {}

    /** Reads a schema, which may have comments. */
    public static JsonNode readSchema(String text, SchemaLimits limits) throws InvalidSchemaException {
        try (JsonParser parser = SCHEMAS.createParser(text)) {
            start(parser);
            JsonNode schema = value(parser, limits.maxDepth(), false);
            end(parser);
            return schema;
        } catch (IOException e) {
            throw new InvalidSchemaException("Cannot read the schema as JSON" + describe(e));
        }
    }

    /** Reads a value. It refuses duplicate keys, since readers disagree on which one counts. */
    public static JsonNode readData(String text, int maxDepth) throws InvalidDataException {
        return JsonCursor.read(text, maxDepth, JsonCursor::tree);
    }

    public static String withoutByteOrderMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Returns a copy with the keys of every object in order. */
    public static JsonNode sorted(JsonNode node) {
        if (node.isArray()) {
            ArrayNode array = NODES.arrayNode();
            node.forEach(item -> array.add(sorted(item)));
            return array;
        }
        if (!node.isObject()) {
            return node;
        }
        TreeMap<String, JsonNode> members = new TreeMap<>();
        node.properties().forEach(member -> members.put(member.getKey(), sorted(member.getValue())));
        return NODES.objectNode().setAll(members);
    }

    /** Shortens a user's text for a message. */
    public static String excerpt(String text) {
        return text.length() <= MAX_EXCERPT_CHARS ? text : text.substring(0, MAX_EXCERPT_CHARS) + "...";
    }

    /** Appends a JSON string that is safe to print on a terminal. */
    public static void quote(CharSequence text, StringBuilder out) {
        out.append('"');
        JsonStringEncoder json = JsonStringEncoder.getInstance();
        int start = 0;
        for (Matcher control = RAW_CONTROL.matcher(text); control.find(); start = control.end()) {
            json.quoteAsString(text.subSequence(start, control.start()), out);
            out.append("\\u").append(HEX.toHexDigits(text.charAt(control.start())));
        }
        json.quoteAsString(text.subSequence(start, text.length()), out);
        out.append('"');
    }

    static void start(JsonParser parser) throws IOException {
        if (parser.nextToken() == null) {
            throw new JsonParseException(parser, "the text is empty");
        }
    }

    static void end(JsonParser parser) throws IOException {
        if (parser.nextToken() != null) {
            throw new JsonParseException(parser, "more text follows the value");
        }
    }

    static void checkDepth(JsonParser parser, int maxDepth) throws IOException {
        if (parser.getParsingContext().getNestingDepth() > maxDepth) {
            throw new JsonParseException(parser, "it is nested too deeply; the depth limit is " + maxDepth);
        }
    }

    static JsonParseException duplicate(JsonParser parser, String key) {
        return new JsonParseException(parser, "Duplicate field '" + key + "'");
    }

    static JsonNode value(JsonParser parser, int maxDepth, boolean uniqueKeys) throws IOException {
        checkDepth(parser, maxDepth);
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String key = parser.currentName();
                    parser.nextToken();
                    if (object.replace(key, value(parser, maxDepth, uniqueKeys)) != null && uniqueKeys) {
                        throw duplicate(parser, key);
                    }
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser, maxDepth, uniqueKeys));
                }
                yield array;
            }
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NUMBER_INT ->
                switch (parser.getNumberType()) {
                    case INT -> NODES.numberNode(parser.getIntValue());
                    case LONG -> NODES.numberNode(parser.getLongValue());
                    default -> NODES.numberNode(parser.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> fraction(parser);
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    private static JsonNode fraction(JsonParser parser) throws IOException {
        try {
            BigDecimal number = parser.getDecimalValue();
            if (Math.abs((long) number.scale()) <= MAX_EXPONENT) {
                // A BigDecimal has no negative zero.
                return number.signum() == 0 && parser.getText().startsWith("-")
                        ? NODES.numberNode(-0.0)
                        : DecimalNode.valueOf(number);
            }
        } catch (NumberFormatException e) {
            throw new JsonParseException(parser, "a number's exponent is beyond the limit of " + MAX_EXPONENT, e);
        }
        throw new JsonParseException(parser, "a number's exponent is beyond the limit of " + MAX_EXPONENT);
    }

    static String describe(IOException e) {
        if (!(e instanceof JsonProcessingException json)) {
            return ": " + e.getMessage();
        }
        JsonLocation at = json.getLocation();
        String reason = json.getOriginalMessage().replaceFirst("(?s) \\((start marker|for \\w+ starting) at .*", "");
        return (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()) + ": "
                + excerpt(reason);
    }
}
