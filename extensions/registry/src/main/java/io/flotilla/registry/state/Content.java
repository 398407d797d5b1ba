package io.flotilla.registry.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.memory.HeapSize;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What an id stands for. Immutable.
 *
 * @param type the name of a {@code SchemaType}; an outside registry may have stored others
 * @param metadata in {@linkplain Json#canonical canonical} JSON
 * @param ruleSet in canonical JSON
 */
public record Content(
        String type,
        String text,
        List<Reference> references,
        @Nullable String metadata,
        @Nullable String ruleSet) {
    public static final String DEFAULT_TYPE = "AVRO";

    /** A reference's entry in the index of referrers. */
    private static final int REFERRER_BYTES = HeapSize.ENTRY;

    /** Reads the fields that requests and records share, or throws an {@link IllegalArgumentException}. A missing text is empty. */
    public static Content of(JsonNode json) {
        String type = json.path("schemaType").asText("");
        return new Content(
                type.isEmpty() ? DEFAULT_TYPE : type.intern(),
                json.path("schema").asText(""),
                Reference.listOf(json.path("references")),
                Json.canonical(json.path("metadata")),
                Json.canonical(json.path("ruleSet")));
    }

    /** Adds those fields to a record or response, without the ones that have their default. */
    public ObjectNode addTo(ObjectNode json) {
        if (!type.equals(DEFAULT_TYPE)) {
            json.put("schemaType", type);
        }
        if (!references.isEmpty()) {
            ArrayNode array = json.putArray("references");
            references.forEach(one -> array.addObject()
                    .put("name", one.name())
                    .put("subject", one.subject())
                    .put("version", one.version()));
        }
        if (metadata != null) {
            json.set("metadata", Json.parse(metadata));
        }
        if (ruleSet != null) {
            json.set("ruleSet", Json.parse(ruleSet));
        }
        return json.put("schema", text);
    }

    public Content with(String otherText, List<Reference> otherReferences) {
        return new Content(type, otherText, otherReferences, metadata, ruleSet);
    }

    /** The heap that its texts and references take, in bytes. One character beyond Latin-1 doubles the size of a text. */
    public long size() {
        long size = HeapSize.ofCharacters(text) + HeapSize.ofCharacters(metadata) + HeapSize.ofCharacters(ruleSet);
        for (Reference reference : references) {
            size += REFERRER_BYTES + HeapSize.ofObject(reference.name(), reference.subject());
        }
        return size;
    }

    /** Returns a property of the metadata; null if there is none. */
    public @Nullable String property(String name) {
        return metadata == null
                ? null
                : Json.parse(metadata).path("properties").path(name).asText(null);
    }

    /** The MD5 that GUIDs are made of. It leaves out the type, and can collide, so it only narrows a search. */
    public UUID hash() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has MD5", e);
        }
        digest.update(text.getBytes(UTF_8));
        for (Reference reference : references) {
            digest.update((reference.name() + reference.subject()).getBytes(UTF_8));
            digest.update(ByteBuffer.allocate(Integer.BYTES)
                    .putInt(reference.version())
                    .array());
        }
        digest.update((Objects.toString(metadata, "") + Objects.toString(ruleSet, "")).getBytes(UTF_8));
        ByteBuffer bytes = ByteBuffer.wrap(digest.digest());
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
