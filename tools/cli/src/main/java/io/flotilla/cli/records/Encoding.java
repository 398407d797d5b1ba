package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.records.NewRecord;
import io.flotilla.schemas.client.OlderVersions;
import io.flotilla.schemas.client.RecordEncoder;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.SchemaVersion;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.record.RecordHeader;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Encodes the JSON of keys or of values with one schema, for {@code produce}. For one thread. */
@NullMarked
final class Encoding {
    private final boolean isKey;
    private final RecordEncoder encoder;
    private final @Nullable String message;
    private final RegistryClient registry;
    private final String subject;
    private @Nullable OlderVersions older;

    /**
     * @param version null for the newest
     * @param message which Protobuf message; null for the first
     */
    Encoding(
            RegistryClient registry,
            boolean isKey,
            String subject,
            @Nullable Integer version,
            @Nullable String message) {
        this.isKey = isKey;
        this.message = message;
        this.registry = registry;
        this.subject = subject;
        SchemaVersion found = RegistryClient.find(
                        () -> registry.version(subject, version == null ? RegistryClient.LATEST : version))
                .orElseThrow(() -> new CommandException(
                        version == null
                                ? "there is no subject " + subject + "; create it with `flotilla schema register`"
                                : "there is no version " + version + " of " + subject));
        try {
            this.encoder = RecordEncoder.of(registry, found, SchemaLimits.DEFAULT);
        } catch (InvalidSchemaException e) {
            throw new CommandException("cannot use the schema of " + subject + ": " + e.getMessage());
        }
    }

    /** Returns a key's bytes in the subject's other versions. */
    List<byte[]> inOlderVersions(byte[] json) {
        if (older == null) {
            try {
                older = new OlderVersions(registry, subject, encoder);
            } catch (InvalidSchemaException e) {
                throw new CommandException("cannot use an older schema of " + subject + ": " + e.getMessage());
            }
        }
        return older.encode(json);
    }

    /** @throws CommandException naming the line and the field */
    NewRecord encode(NewRecord record, long line) {
        byte[] json = isKey ? record.key() : record.value();
        if (json == null) {
            return record;
        }
        byte[] framed;
        try {
            framed = encoder.encode(json, message);
        } catch (InvalidDataException e) {
            throw new CommandException("line " + line + ": the " + (isKey ? "key " : "value ") + e.getMessage());
        }
        // Readers would prefer a copied header to the new prefix.
        String stale = SchemaId.header(isKey);
        List<RecordHeader> headers = record.headers().stream()
                .filter(header -> !header.key().equals(stale))
                .toList();
        return new NewRecord(
                isKey ? framed : record.key(),
                isKey ? record.value() : framed,
                headers,
                record.partition(),
                record.timestamp());
    }
}
