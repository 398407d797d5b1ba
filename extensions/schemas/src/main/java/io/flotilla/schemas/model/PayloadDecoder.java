package io.flotilla.schemas.model;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns payloads into JSON. Immutable and thread-safe. No method moves a payload's position. */
public interface PayloadDecoder {
    /** Returns the payload as one line of JSON. */
    String decode(ByteBuffer payload) throws InvalidDataException;

    /** Returns other JSON for the payload, in which a search finds what {@link #decode} omits or spells differently. */
    default List<String> otherForms(ByteBuffer payload) throws InvalidDataException {
        return List.of();
    }

    /** Says why {@link #decode} may take the payload for another type than its writer meant; null if the type is certain. */
    default @Nullable String ambiguity(ByteBuffer payload) throws InvalidDataException {
        return null;
    }
}
