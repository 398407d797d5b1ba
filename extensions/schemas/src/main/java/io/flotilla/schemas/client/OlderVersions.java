package io.flotilla.schemas.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Encodes a key with each version of its subject except the newest. Compaction compares bytes, and those include the schema's id. Thread-safe. */
@NullMarked
public final class OlderVersions {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RecordEncoder newest;
    private final List<RecordEncoder> older = new ArrayList<>();

    /** Fetches the versions, also soft-deleted ones, whose records may remain. Throws {@link RegistryException}. */
    public OlderVersions(RegistryClient registry, String subject, RecordEncoder newest) throws InvalidSchemaException {
        this.newest = newest;
        for (int number : registry.versions(subject, true)) {
            SchemaVersion version = registry.version(subject, number);
            if (version.id() != newest.version().id()) {
                older.add(RecordEncoder.of(registry, version, SchemaLimits.DEFAULT));
            }
        }
    }

    /** Returns the key's bytes in each version that can express it. */
    public List<byte[]> encode(byte[] json) {
        return older.stream()
                .flatMap(version -> encode(version, json)
                        .or(() -> withoutAddedFields(version, json).flatMap(rest -> encode(version, rest)))
                        .stream())
                .toList();
    }

    /** Returns nothing unless the fields that the version lacks have their defaults: otherwise the rest is another key. */
    private Optional<byte[]> withoutAddedFields(RecordEncoder version, byte[] json) {
        try {
            if (!(JSON.readTree(json) instanceof ObjectNode fields)) {
                return Optional.empty();
            }
            byte[] rest = JSON.writeValueAsBytes(fields.retain(version.schema().fieldNames()));
            return Arrays.equals(newest.encode(rest, null), newest.encode(json, null))
                    ? Optional.of(rest)
                    : Optional.empty();
        } catch (IOException | InvalidDataException e) {
            return Optional.empty();
        }
    }

    private static Optional<byte[]> encode(RecordEncoder version, byte[] json) {
        try {
            return Optional.of(version.encode(json, null));
        } catch (InvalidDataException e) {
            return Optional.empty();
        }
    }
}
