package io.flotilla.schemas.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.schemas.model.SchemaType;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A schema as a registry stores it. Immutable.
 *
 * @param contract the fields {@code metadata} and {@code ruleSet} as JSON, where it has them
 */
public record SchemaText(SchemaType type, String text, List<Reference> references, Map<String, String> contract) {
    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
    private static final Pattern JSON_START = Pattern.compile("(?s)(?:\\s++|//[^\\n]*+|/\\*.*?\\*/)*+[{\\[\"]");

    /** Indentation grows with depth, so deep nesting could multiply a text's size. */
    private static final int MAX_GROWTH = 8;

    public SchemaText(SchemaType type, String text, List<Reference> references) {
        this(type, text, references, Map.of());
    }

    /** A schema that another uses. Its subject is in the other's context, unless it is qualified. */
    public record Reference(String name, String subject, int version) {
        private static final Pattern FORM = Pattern.compile("([^=]+)=(.+):([1-9]\\d{0,8})");

        /** Reads {@code NAME=SUBJECT:VERSION}, or throws {@link IllegalArgumentException}. */
        public static Reference parse(String text) {
            Matcher parts = FORM.matcher(text.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException("a reference is NAME=SUBJECT:VERSION, but was '" + text + "'");
            }
            return new Reference(parts.group(1).strip(), parts.group(2).strip(), Integer.parseInt(parts.group(3)));
        }

        @Override
        public String toString() {
            return name + "=" + subject + ":" + version;
        }
    }

    /** Returns the format of a text, unless it could be both Avro and JSON Schema. */
    public static Optional<SchemaType> guessType(String text) {
        if (!JSON_START.matcher(text).lookingAt()) {
            return Optional.of(SchemaType.PROTOBUF);
        }
        JsonNode root;
        try {
            root = JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
        String type = root.path("type").asText();
        if (!root.isObject() || type.matches("record|enum|fixed|map|int|long|float|double|bytes")) {
            return Optional.of(SchemaType.AVRO);
        }
        boolean json = type.matches("object|integer|number")
                || Stream.of("$schema", "$ref", "properties", "oneOf", "anyOf", "allOf")
                        .anyMatch(root::has);
        return json ? Optional.of(SchemaType.JSON) : Optional.empty();
    }

    /** Returns the text for people: registries store Avro and JSON Schema on one line. */
    public String indented() {
        if (type == SchemaType.PROTOBUF) {
            return text.stripTrailing();
        }
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        Separators separators = Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator("");
        StringWriter out = new StringWriter();
        try (JsonParser parser = JSON.createParser(text);
                JsonGenerator generator = JSON.createGenerator(out)) {
            generator.setPrettyPrinter(new DefaultPrettyPrinter(separators)
                    .withObjectIndenter(indenter)
                    .withArrayIndenter(indenter));
            while (parser.nextToken() != null) {
                if (parser.currentToken().isNumeric()) {
                    generator.writeNumber(parser.getText());
                } else {
                    generator.copyCurrentEvent(parser);
                }
                if (out.getBuffer().length() > MAX_GROWTH * text.length()) {
                    return text;
                }
            }
        } catch (IOException e) {
            return text;
        }
        return out.toString();
    }
}
