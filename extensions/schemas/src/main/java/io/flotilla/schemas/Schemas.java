package io.flotilla.schemas;

import io.flotilla.schemas.avro.AvroSchema;
import io.flotilla.schemas.json.JsonSchema;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.protobuf.ProtobufSchema;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Parses schemas of every format. Thread-safe; the work is bounded, but too much for an event loop. */
public final class Schemas {
    private Schemas() {}

    /** Parses a schema that someone wants to register. */
    public static Schema parse(SchemaSource source, SchemaLimits limits) throws InvalidSchemaException {
        return parse(source, limits, true);
    }

    /** Parses a schema that is imported or already registered. It may have mistakes that other registries accept, such as invalid Avro names. */
    public static Schema parseStored(SchemaSource source, SchemaLimits limits) throws InvalidSchemaException {
        return parse(source, limits, false);
    }

    private static Schema parse(SchemaSource source, SchemaLimits limits, boolean strict)
            throws InvalidSchemaException {
        SchemaSource checked = checked(source, limits, new IdentityHashMap<>());
        return switch (checked.type()) {
            case AVRO -> AvroSchema.parse(checked, limits, strict);
            case PROTOBUF -> ProtobufSchema.parse(checked, limits, strict);
            case JSON -> JsonSchema.parse(checked, limits, strict);
        };
    }

    /** Checks sizes and references, and returns the source without byte order marks. Shared sources stay shared. */
    private static SchemaSource checked(SchemaSource source, SchemaLimits limits, Map<SchemaSource, SchemaSource> seen)
            throws InvalidSchemaException {
        SchemaSource known = seen.putIfAbsent(source, source);
        if (known != null) {
            return known;
        }
        if (seen.size() - 1 > limits.maxReferences() || source.references().size() > limits.maxReferences()) {
            throw new InvalidSchemaException(
                    "The schema has too many references, direct or indirect; the limit is " + limits.maxReferences());
        }
        if (source.text().length() > limits.maxTextChars()) {
            throw new InvalidSchemaException("The schema has " + source.text().length() + " characters; the limit is "
                    + limits.maxTextChars() + ". Split it with references");
        }
        List<SchemaSource.Reference> references = new ArrayList<>();
        for (SchemaSource.Reference reference : source.references()) {
            if (reference.source().type() != source.type()) {
                throw new InvalidSchemaException("The reference '" + reference.name() + "' is of type "
                        + reference.source().type() + ", but a schema of type " + source.type()
                        + " can refer only to its own type");
            }
            references.add(new SchemaSource.Reference(reference.name(), checked(reference.source(), limits, seen)));
        }
        SchemaSource checked =
                new SchemaSource(source.type(), JsonText.withoutByteOrderMark(source.text()), references);
        seen.put(source, checked);
        return checked;
    }
}
