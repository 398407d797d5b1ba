package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.text.JsonText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** An Avro schema. Avro's library parses and prints it; payloads never reach the library, which trusts their lengths. */
public final class AvroSchema implements io.flotilla.schemas.model.Schema {
    private final Schema root;
    private final String text;
    private final String normalizedText;
    private final SchemaLimits limits;

    private AvroSchema(Schema root, String text, SchemaLimits limits) throws InvalidSchemaException {
        this.root = root;
        this.text = text;
        this.normalizedText =
                AvroNormalizer.normalize(JsonText.readSchema(text, limits)).toString();
        this.limits = limits;
    }

    /**
     * Parses a source whose size and references the caller has checked.
     *
     * @param strict whether to refuse invalid names. Any namespace passes, as it did before Avro 1.12
     */
    @SuppressWarnings("deprecation") // No other method prints referenced types by name.
    public static AvroSchema parse(SchemaSource source, SchemaLimits limits, boolean strict)
            throws InvalidSchemaException {
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        try {
            parseReferences(
                    source, parser, limits, Collections.newSetFromMap(new IdentityHashMap<>()), new HashSet<>());
            List<Schema> referenced = new ArrayList<>(parser.getTypes().values());
            AvroNames names = new AvroNames(JsonText.readSchema(source.text(), limits));
            Set<String> visited = new HashSet<>();
            referenced.forEach(type -> visited.add(type.getFullName()));
            Schema root;
            try {
                root = parser.parse(source.text());
            } catch (RuntimeException e) {
                names.requireKnownTypes(visited);
                throw e;
            }
            if (strict) {
                names.requireValidNames();
            }
            checkDepth(root, 0, visited, limits);
            return new AvroSchema(root, root.toString(referenced, false), limits);
        } catch (RuntimeException e) {
            // The library reports mistakes with several kinds of exception, NullPointerException among them.
            throw new InvalidSchemaException(
                    "Invalid Avro schema: " + JsonText.excerpt(String.valueOf(e.getMessage())));
        } catch (StackOverflowError e) {
            // The library follows names recursively, and a flat text can chain thousands of them.
            throw tooDeep(limits);
        }
    }

    private static void parseReferences(
            SchemaSource source, Schema.Parser parser, SchemaLimits limits, Set<SchemaSource> seen, Set<String> texts)
            throws InvalidSchemaException {
        for (SchemaSource.Reference reference : source.references()) {
            SchemaSource target = reference.source();
            if (seen.add(target)) {
                parseReferences(target, parser, limits, seen, texts);
                if (texts.add(target.text())) {
                    JsonText.readSchema(target.text(), limits);
                    parser.parse(target.text());
                }
            }
        }
    }

    /** Checks the depth at which the types will be printed. */
    private static void checkDepth(Schema type, int depth, Set<String> visited, SchemaLimits limits)
            throws InvalidSchemaException {
        if (depth > limits.maxDepth()) {
            throw tooDeep(limits);
        }
        switch (type.getType()) {
            case ARRAY -> checkDepth(type.getElementType(), depth + 1, visited, limits);
            case MAP -> checkDepth(type.getValueType(), depth + 1, visited, limits);
            case UNION -> {
                for (Schema branch : type.getTypes()) {
                    checkDepth(branch, depth + 1, visited, limits);
                }
            }
            case RECORD -> {
                if (visited.add(type.getFullName())) {
                    for (Schema.Field field : type.getFields()) {
                        checkDepth(field.schema(), depth + 1, visited, limits);
                    }
                }
            }
            default -> {}
        }
    }

    private static InvalidSchemaException tooDeep(SchemaLimits limits) {
        return new InvalidSchemaException(
                "The schema's types are nested too deeply; the depth limit is " + limits.maxDepth());
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalizedText() {
        return normalizedText;
    }

    /** Returns the text with each referenced type defined where it is first used. */
    public String resolved() throws InvalidSchemaException {
        checkDepth(root, 0, new HashSet<>(), limits);
        return root.toString();
    }

    /** The same for all spellings of a schema: with properties in any order, and with types referenced or written out. */
    public String resolvedAndNormalized() {
        try {
            return AvroNormalizer.normalize(JsonText.readSchema(resolved(), limits))
                    .toString();
        } catch (InvalidSchemaException tooDeepToWriteOut) {
            return normalizedText;
        }
    }

    /** Refuses a namespace that Avro's specification forbids, such as one with a hyphen. */
    public void requireValidNamespaces() throws InvalidSchemaException {
        new AvroNames(JsonText.readSchema(text, limits)).requireValidNamespaces();
    }

    @Override
    public List<String> fieldNames() {
        return root.getType() == Schema.Type.RECORD
                ? root.getFields().stream().map(Schema.Field::name).toList()
                : List.of();
    }

    @Override
    public @Nullable String name() {
        return AvroCompatibility.isNamed(root) ? root.getFullName() : null;
    }

    @Override
    public List<Incompatibility> problemsReading(io.flotilla.schemas.model.Schema writer) {
        return AvroCompatibility.problems(root, ((AvroSchema) writer).root, limits);
    }

    @Override
    public String decode(ByteBuffer payload) throws InvalidDataException {
        StringBuilder json = new StringBuilder();
        new AvroDecoder(payload, limits, json).read(root);
        return json.toString();
    }

    /** A search need not name the branch of a union. */
    @Override
    public List<String> otherForms(ByteBuffer payload) throws InvalidDataException {
        StringBuilder json = new StringBuilder();
        new AvroDecoder(payload, limits, json).withoutBranchNames().read(root);
        return List.of(json.toString());
    }

    @Override
    public TypedReader typedReader() {
        return new TypedAvro(root, name(), limits);
    }

    @Override
    public void validate(ByteBuffer payload) throws InvalidDataException {
        new AvroDecoder(payload, limits, null).read(root);
    }

    @Override
    public @Nullable JsonNode template(@Nullable String message) {
        return AvroTemplate.of(root);
    }

    @Override
    public byte[] encode(String json, @Nullable String message) throws InvalidDataException {
        // A union's wrapper can double the depth.
        return AvroEncoder.encode(root, JsonText.readData(json, 2 * limits.maxDepth() + 1), json.length(), limits);
    }
}
