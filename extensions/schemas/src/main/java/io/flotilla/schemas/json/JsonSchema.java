package io.flotilla.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.text.JsonCursor;
import io.flotilla.schemas.text.JsonText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JSON Schema of draft 4 to 2020-12. A payload is JSON in UTF-8; {@link #decode} also shows one that does not fit the schema. */
public final class JsonSchema implements Schema {
    private static final int FREE_STEPS = 500_000;
    private static final int STEPS_PER_CHAR = 50;

    private final SchemaGraph graph;
    private final String text;
    private final SchemaLimits limits;
    private final boolean lenientPolicy;

    private JsonSchema(SchemaGraph graph, String text, SchemaLimits limits, boolean lenientPolicy) {
        this.graph = graph;
        this.text = text;
        this.limits = limits;
        this.lenientPolicy = lenientPolicy;
    }

    /**
     * Parses a source whose size and references the caller has checked.
     *
     * @param strict whether to refuse a schema whose effective part breaks its meta-schema, or has a reference or pattern that cannot work
     */
    public static JsonSchema parse(SchemaSource source, SchemaLimits limits, boolean strict)
            throws InvalidSchemaException {
        SchemaGraph graph = new SchemaGraph(source, limits, strict);
        if (strict) {
            try {
                check(
                        MetaSchemas.of(graph.root.draft),
                        EffectiveSchema.of(graph),
                        source.text().length());
            } catch (InvalidDataException e) {
                throw new InvalidSchemaException("Invalid JSON Schema: " + e.getMessage());
            }
        }
        return new JsonSchema(graph, graph.root.json.toString(), limits, false);
    }

    private static void check(SchemaGraph graph, JsonNode value, int chars) throws InvalidDataException {
        List<String> mistakes;
        try {
            mistakes = Validation.mistakes(
                    graph, graph.root, value, new Budget(FREE_STEPS + (long) STEPS_PER_CHAR * chars));
        } catch (Budget.Exhausted e) {
            throw new InvalidDataException("Cannot validate the value: " + e.getMessage());
        }
        if (!mistakes.isEmpty()) {
            throw new InvalidDataException(String.join("; ", mistakes));
        }
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalizedText() {
        return JsonText.sorted(graph.root.json).toString();
    }

    @Override
    public @Nullable String name() {
        return graph.root.json.path("title").textValue();
    }

    @Override
    public List<Incompatibility> problemsReading(Schema writer) {
        return Comparison.problems(graph, ((JsonSchema) writer).graph, lenientPolicy);
    }

    @Override
    public Schema withLenientPolicy() {
        return new JsonSchema(graph, text, limits, true);
    }

    @Override
    public List<String> fieldNames() {
        return Written.of(List.of(graph.root), new Budget(Long.MAX_VALUE)).parts().stream()
                .flatMap(part -> part.named("properties").keySet().stream())
                .toList();
    }

    @Override
    public String decode(ByteBuffer payload) throws InvalidDataException {
        return read(payload).toString();
    }

    @Override
    public TypedReader typedReader() {
        return new TypedJson(this, graph.root);
    }

    @Override
    public void validate(ByteBuffer payload) throws InvalidDataException {
        check(graph, read(payload), payload.remaining());
    }

    @Override
    public @Nullable JsonNode template(@Nullable String message) {
        return JsonTemplate.of(graph);
    }

    @Override
    public byte[] encode(String json, @Nullable String message) throws InvalidDataException {
        JsonNode value = JsonText.readData(json, limits.maxDepth());
        check(graph, value, json.length());
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    private JsonNode read(ByteBuffer payload) throws InvalidDataException {
        return read(payload, JsonCursor::tree);
    }

    <T> T read(ByteBuffer payload, JsonCursor.Reader<T> reader) throws InvalidDataException {
        if (payload.remaining() > limits.maxDecodedChars()) {
            throw new InvalidDataException(
                    "The JSON has " + payload.remaining() + " bytes; the limit is " + limits.maxDecodedChars());
        }
        byte[] bytes = new byte[payload.remaining()];
        payload.get(payload.position(), bytes);
        // Faster than a strict decoder. Malformed bytes become the replacement character.
        String json = new String(bytes, StandardCharsets.UTF_8);
        if (json.indexOf('\uFFFD') >= 0 && !Arrays.equals(json.getBytes(StandardCharsets.UTF_8), bytes)) {
            throw new InvalidDataException("The payload is not UTF-8");
        }
        return JsonCursor.read(json, limits.maxDepth(), reader);
    }
}
