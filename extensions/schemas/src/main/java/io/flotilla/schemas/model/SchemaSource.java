package io.flotilla.schemas.model;

import java.util.List;

/**
 * A schema's text with the texts that it refers to. Immutable.
 *
 * @param references the direct ones, in the user's order. Sources may be shared, so a walk must visit each instance only once
 */
public record SchemaSource(SchemaType type, String text, List<Reference> references) {
    public SchemaSource {
        references = List.copyOf(references);
    }

    public SchemaSource(SchemaType type, String text) {
        this(type, text, List.of());
    }

    /** A referenced schema, under the name that the referring text uses: a type name, an import path or a URL. */
    public record Reference(String name, SchemaSource source) {}
}
