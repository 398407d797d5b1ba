package io.flotilla.schemas.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed schema. Immutable and thread-safe. Methods do bounded work, but too much for an event loop; none opens a file or a URL.
 *
 * <p>A <i>payload</i> is what follows the schema id in a record; Protobuf's starts with the message indexes. No method moves its position.
 */
public interface Schema extends PayloadDecoder {
    SchemaType type();

    /** The schema as printed after parsing. Two texts are the same schema if this and their references are equal. */
    String text();

    /** What a registry gives to its clients. Parsing it gives the same {@link #text}. */
    default String textToStore() {
        return text();
    }

    /** Like {@link #text}, and also sorted wherever order has no meaning. */
    String normalizedText();

    /** The full name of the record or first message, or the JSON title; null if it has none. */
    @Nullable
    String name();

    /** The full names of the types that a payload can have: {@link #name}, or all messages of a Protobuf file. */
    default List<String> names() {
        String name = name();
        return name == null ? List.of() : List.of(name);
    }

    /** The names of the record's fields, of the object's properties, or of the fields in a Protobuf file's outer messages. */
    List<String> fieldNames();

    /** This schema as a reader under the compatibility policy LENIENT, which only JSON Schema has. */
    default Schema withLenientPolicy() {
        return this;
    }

    /** Why this schema cannot read what the other, of the same type, writes; empty if it can. At most 100 reasons. */
    List<Incompatibility> problemsReading(Schema writer);

    /**
     * Returns a decoder for data that was written without a registry: it has no schema id and, for Protobuf, no message indexes.
     *
     * @param message as for {@link #encode}
     */
    default PayloadDecoder bareDecoder(@Nullable String message) throws InvalidDataException {
        return this;
    }

    /** Returns a new reader of payloads as typed values. Creating one takes work, so use it for many payloads. */
    TypedReader typedReader();

    /** Checks that the payload is exactly one value of this schema. */
    void validate(ByteBuffer payload) throws InvalidDataException;

    /**
     * Returns the payload for a JSON value such as {@link #decode} returns.
     *
     * @param message which Protobuf message; null for the first, and for other formats
     */
    byte[] encode(String json, @Nullable String message) throws InvalidDataException;

    /** Returns the full name of a payload's Protobuf message; null for other formats. */
    default @Nullable String messageOf(ByteBuffer payload) throws InvalidDataException {
        return null;
    }

    /**
     * Returns a small value that shows the fields, for a user to fill in; null if it finds none. {@link #encode} takes it, unless a JSON
     * Schema has conditions that are too intricate.
     *
     * @param message as for {@link #encode}
     */
    @Nullable
    JsonNode template(@Nullable String message) throws InvalidDataException;
}
