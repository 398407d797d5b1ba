package io.flotilla.registry.rules;

import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Reference;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the texts that one schema refers to, directly or not. Made for one schema. */
final class Sources {
    private final RegistryState state;
    private final SchemaLimits limits;
    private final Map<VersionKey, Version> visited = new LinkedHashMap<>();
    private final Map<VersionKey, SchemaSource> complete = new HashMap<>();
    private long chars;

    Sources(RegistryState state, SchemaLimits limits) {
        this.state = state;
        this.limits = limits;
    }

    SchemaSource of(String context, Content content) throws InvalidSchemaException {
        SchemaType type = Arrays.stream(SchemaType.values())
                .filter(known -> known.name().equals(content.type()))
                .findFirst()
                .orElseThrow(() -> new InvalidSchemaException(
                        "Invalid schema type " + content.type() + "; use one of " + List.of(SchemaType.values())));
        List<SchemaSource.Reference> references = new ArrayList<>();
        for (Reference reference : content.references()) {
            references.add(new SchemaSource.Reference(reference.name(), of(reference.target(context))));
        }
        chars += content.text().length();
        return new SchemaSource(type, content.text(), references);
    }

    private SchemaSource of(VersionKey key) throws InvalidSchemaException {
        SchemaSource source = complete.get(key);
        if (source != null) {
            return source;
        }
        Version version = state.version(key);
        if (version == null) {
            throw missing(key);
        }
        if (visited.put(key, version) != null) {
            throw new InvalidSchemaException("The references form a cycle through subject \"" + key.subject() + "\"");
        }
        if (visited.size() > limits.maxReferences()) {
            throw new InvalidSchemaException(
                    "The schema has too many references, direct or indirect; the limit is " + limits.maxReferences());
        }
        source = of(key.subject().context(), version.content());
        complete.put(key, source);
        return source;
    }

    static InvalidSchemaException missing(VersionKey key) {
        return new InvalidSchemaException(
                "No schema reference found for subject \"" + key.subject() + "\" and version " + key.version());
    }

    /** The versions that were referred to. */
    Collection<Version> referenced() {
        return visited.values();
    }

    /** The length of all texts. */
    int chars() {
        return (int) Math.min(chars, Integer.MAX_VALUE);
    }
}
