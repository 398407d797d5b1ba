package io.flotilla.schemas.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;

/** Encodes JSON as the serializers do, with one registered schema, for the console and for {@code flotilla produce}. Thread-safe. */
public record RecordEncoder(SchemaVersion version, Schema schema) {
    /** Fetches the schema's references, or throws {@link RegistryException}. */
    public static RecordEncoder of(RegistryClient registry, SchemaVersion version, SchemaLimits limits)
            throws InvalidSchemaException {
        if (version.id() < 0) {
            throw new InvalidSchemaException("the registry names no id for it");
        }
        return new RecordEncoder(version, SchemaResolver.parse(registry, version, limits));
    }

    /** Names the schema within a sentence: "version 2 of orders-value". */
    public String name() {
        return version.subject() == null
                ? "schema " + version.id()
                : "version " + version.version() + " of " + version.subject();
    }

    /**
     * Returns the schema's id followed by the payload. Readers prefer a {@link SchemaId#header} to that id, so drop it from the record.
     *
     * @param message which Protobuf message; null for the first
     * @throws InvalidDataException with a message that names the field, and follows "the value" or "the key"
     */
    public byte[] encode(byte[] json, @Nullable String message) throws InvalidDataException {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(json)).toString();
            return new SchemaId.Id(version.id()).frame(schema.encode(text, message));
        } catch (InvalidDataException | CharacterCodingException e) {
            throw new InvalidDataException("does not fit " + name() + ": "
                    + (e instanceof InvalidDataException ? e.getMessage() : "it is not UTF-8"));
        }
    }
}
