package io.flotilla.schemas.client;

import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.PayloadDecoder;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes keys or values that name no schema, with the newest version of a subject that fits. Immutable and thread-safe. */
public final class SubjectDecoder {
    private static final int MAX_AVRO_VERSIONS = 10;

    /** Newest first, and never empty. */
    private final List<Version> versions;

    private final List<String> messages;

    private record Version(SchemaVersion registered, PayloadDecoder decoder) {
        RecordDecoder.Result decode(ByteBuffer data) {
            return RecordDecoder.decode("", registered, decoder, data);
        }
    }

    private SubjectDecoder(List<Version> versions, List<String> messages) {
        this.versions = List.copyOf(versions);
        this.messages = messages;
    }

    /**
     * Fetches the schemas, or throws {@link RegistryException}.
     *
     * @param message which Protobuf message; null for the first
     * @throws InvalidDataException if the schema has no such message
     */
    public static SubjectDecoder load(
            RegistryClient registry, String subject, @Nullable String message, SchemaLimits limits)
            throws InvalidSchemaException, InvalidDataException {
        SchemaVersion newest = registry.version(subject, RegistryClient.LATEST);
        Schema schema = SchemaResolver.parse(registry, newest, limits);
        List<Version> versions = new ArrayList<>(List.of(new Version(newest, schema.bareDecoder(message))));
        // Avro's data has no field tags, so only the writer's version reads it.
        if (schema.type() == SchemaType.AVRO) {
            for (int number : olderVersions(registry, subject, newest.version())) {
                SchemaVersion older = registry.version(subject, number);
                if (older.schema().type() == SchemaType.AVRO) {
                    versions.add(new Version(
                            older, SchemaResolver.parse(registry, older, limits).bareDecoder(null)));
                }
            }
        }
        return new SubjectDecoder(versions, schema.type() == SchemaType.PROTOBUF ? schema.names() : List.of());
    }

    private static List<Integer> olderVersions(RegistryClient registry, String subject, int newest) {
        return registry.versions(subject, false).headSet(newest).stream()
                .sorted(Comparator.reverseOrder())
                .limit(MAX_AVRO_VERSIONS - 1)
                .toList();
    }

    /** The full names of the Protobuf messages to choose from; empty for other formats. */
    public List<String> messages() {
        return messages;
    }

    /** If no version fits, the result has the problem of the newest. It asks no registry. */
    public RecordDecoder.Result decode(ByteBuffer data) {
        RecordDecoder.Result newest = versions.get(0).decode(data);
        return newest.json() != null
                ? newest
                : versions.stream()
                        .skip(1)
                        .map(version -> version.decode(data))
                        .filter(result -> result.json() != null)
                        .findFirst()
                        .orElse(newest);
    }
}
