package io.flotilla.schemas.client;

import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Fetches what a registered schema refers to, and parses it. For one thread and one schema. */
public final class SchemaResolver {
    /** All texts of one schema together may be so many times the limit for one. */
    private static final int MAX_TEXTS = 8;

    private final RegistryClient registry;
    private final SchemaLimits limits;
    private final Map<String, SchemaSource> resolved = new HashMap<>();
    private int fetched;
    private long chars;

    SchemaResolver(RegistryClient registry, SchemaLimits limits) {
        this.registry = registry;
        this.limits = limits;
    }

    /** Returns the parsed schema, or throws {@link RegistryException} if a reference cannot be fetched. */
    public static Schema parse(RegistryClient registry, SchemaVersion version, SchemaLimits limits)
            throws InvalidSchemaException {
        return new SchemaResolver(registry, limits).parse(version);
    }

    Schema parse(SchemaVersion version) throws InvalidSchemaException {
        return Schemas.parseStored(resolve(version), limits);
    }

    /** The length of all texts so far. */
    int chars() {
        return (int) chars;
    }

    private SchemaSource resolve(SchemaVersion version) throws InvalidSchemaException {
        chars += version.schema().text().length();
        if (chars > (long) MAX_TEXTS * limits.maxTextChars()) {
            throw new InvalidSchemaException(
                    "The schema and its references exceed " + (long) MAX_TEXTS * limits.maxTextChars() + " characters");
        }
        String context = Subjects.context(Objects.requireNonNullElse(version.subject(), ""));
        List<SchemaSource.Reference> references = new ArrayList<>();
        for (SchemaText.Reference reference : version.schema().references()) {
            String subject = Subjects.in(context, reference.subject());
            String key = reference.version() + " " + subject;
            SchemaSource source = resolved.get(key);
            if (source == null) {
                // The count also ends a cycle.
                if (++fetched > limits.maxReferences()) {
                    throw new InvalidSchemaException(
                            "The schema has more than " + limits.maxReferences() + " references, or refers to itself");
                }
                source = resolve(registry.version(subject, reference.version()));
                resolved.put(key, source);
            }
            references.add(new SchemaSource.Reference(reference.name(), source));
        }
        return new SchemaSource(version.schema().type(), version.schema().text(), references);
    }
}
