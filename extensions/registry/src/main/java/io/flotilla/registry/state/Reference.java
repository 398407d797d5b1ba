package io.flotilla.registry.state;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * A schema's reference to a version of a subject.
 *
 * @param name what the schema's text calls it
 * @param subject as the user wrote it; in the referring schema's context unless it names another
 */
public record Reference(String name, String subject, int version) {
    public VersionKey target(String context) {
        return new VersionKey(Subject.parse(subject, context), version);
    }

    /** Reads an array of references, or throws an {@link IllegalArgumentException}. */
    public static List<Reference> listOf(JsonNode array) {
        if (!array.isArray() && !array.isNull() && !array.isMissingNode()) {
            throw new IllegalArgumentException("references must be an array");
        }
        List<Reference> references = new ArrayList<>();
        for (JsonNode one : array) {
            int version = one.path("version").asInt(0);
            if (!one.path("name").isTextual() || !one.path("subject").isTextual() || version == 0) {
                throw new IllegalArgumentException("each reference needs a name, a subject and a version");
            }
            references.add(
                    new Reference(one.path("name").asText(), one.path("subject").asText(), version));
        }
        return List.copyOf(references);
    }
}
