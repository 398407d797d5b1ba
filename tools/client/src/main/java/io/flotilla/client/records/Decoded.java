package io.flotilla.client.records;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Decoder} made of a key or value. Exactly one of {@code json} and {@code problem} is null.
 *
 * @param schemaId a number or a GUID; empty for a layout that needs no registry
 * @param subject null if it is unknown
 * @param version the schema's version in that subject
 * @param ambiguity why {@code json} may show the wrong type; nearly always null
 * @param otherForms other JSON for the same data, which a search also tries; call it only while the decoded bytes are valid
 */
@NullMarked
public record Decoded(
        String schemaId,
        @Nullable String subject,
        int version,
        @Nullable String json,
        @Nullable String problem,
        @Nullable String ambiguity,
        Supplier<List<String>> otherForms) {
    /** For a result whose type is certain, and that has one form. */
    public Decoded(
            String schemaId, @Nullable String subject, int version, @Nullable String json, @Nullable String problem) {
        this(schemaId, subject, version, json, problem, null, List::of);
    }
}
