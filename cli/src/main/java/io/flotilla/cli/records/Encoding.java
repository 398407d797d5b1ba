package io.flotilla.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.records.NewRecord;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.SchemaResolver;
import io.flotilla.schemas.client.SchemaVersion;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Encodes the JSON of keys or of values with one schema, for {@code produce}. Immutable. */
@NullMarked
final class Encoding {
    private final boolean isKey;
    private final SchemaVersion version;
    private final Schema schema;
    private final @Nullable String message;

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
        this.version = RegistryClient.find(
                        () -> registry.version(subject, version == null ? RegistryClient.LATEST : version))
                .orElseThrow(() -> new CommandException(
                        version == null
                                ? "there is no subject " + subject + "; create it with `flotilla schema register`"
                                : "there is no version " + version + " of " + subject));
        try {
            this.schema = SchemaResolver.parse(registry, this.version, SchemaLimits.DEFAULT);
        } catch (InvalidSchemaException e) {
            throw new CommandException("cannot use the schema of " + subject + ": " + e.getMessage());
        }
    }

    /** @throws CommandException naming the line and the field */
    NewRecord encode(NewRecord record, long line) {
        byte[] json = isKey ? record.key() : record.value();
        if (json == null) {
            return record;
        }
        byte[] framed;
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(json)).toString();
            framed = new SchemaId.Id(version.id()).frame(schema.encode(text, message));
        } catch (InvalidDataException | CharacterCodingException e) {
            throw new CommandException("line %d: the %s does not fit version %d of %s: %s"
                    .formatted(
                            line,
                            isKey ? "key" : "value",
                            version.version(),
                            version.subject(),
                            e instanceof InvalidDataException ? e.getMessage() : "it is not UTF-8"));
        }
        // Readers would prefer a copied header to the new prefix.
        String stale = isKey ? SchemaId.KEY_HEADER : SchemaId.VALUE_HEADER;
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
