package io.flotilla.console.schemas;

import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Refusal;
import io.flotilla.schemas.client.RecordDecoder;
import io.flotilla.schemas.client.RecordEncoder;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryException;
import io.flotilla.schemas.client.SchemaVersion;
import io.flotilla.schemas.client.Subjects;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The subjects {@code TOPIC-key} and {@code TOPIC-value}. Each method asks the registry, and throws a {@link Refusal} if it gets no
 * answer, so a failure never looks like a topic without a schema. Thread-safe.
 */
public final class TopicSubjects {
    private final String topic;
    private final @Nullable RegistryClient registry;
    private final SchemaLimits limits;

    /**
     * An encoded key or value, with what it takes to write another like it.
     *
     * @param message null unless it is Protobuf
     */
    public record Encoded(
            String json, RecordEncoder encoder, @Nullable String message) {}

    /** @param registry null if the console has none */
    TopicSubjects(String topic, @Nullable RegistryClient registry, SchemaLimits limits) {
        this.topic = topic;
        this.registry = registry;
        this.limits = limits;
    }

    public String topic() {
        return topic;
    }

    public String name(boolean isKey) {
        return Subjects.of(topic, isKey);
    }

    public boolean exists(boolean isKey) {
        return newest(isKey).isPresent();
    }

    /** Returns the encoder for the newest version; nothing if there is no such subject. */
    public Optional<RecordEncoder> encoder(boolean isKey) {
        return newest(isKey).map(version -> encoder(version, name(isKey)));
    }

    /** Decodes a key or value of any topic. If its schema is in this topic's subject, the encoder names that subject. */
    public Encoded decode(boolean isKey, ByteBuffer bytes, List<RecordHeader> headers) {
        ByteBuffer header = RegistryDecoder.header(isKey, headers);
        RecordDecoder.Result result =
                registry == null ? null : new RecordDecoder(registry, limits).decode(name(isKey), bytes, header);
        if (result == null) {
            throw Refusal.badInput("The original record names no schema.");
        }
        if (result.json() == null || result.schema() == null) {
            throw Refusal.unavailable(Formats.sentence("Cannot decode the original record: " + result.problem()));
        }
        RecordEncoder encoder = encoder(result.schema(), "the original record");
        try {
            ByteBuffer payload =
                    Objects.requireNonNull(SchemaId.read(bytes, header)).payload();
            return new Encoded(result.json(), encoder, encoder.schema().messageOf(payload));
        } catch (InvalidDataException e) {
            throw new IllegalStateException("A payload that was decoded has a message", e);
        }
    }

    private Optional<SchemaVersion> newest(boolean isKey) {
        RegistryClient client = registry;
        try {
            return client == null
                    ? Optional.empty()
                    : RegistryClient.find(() -> client.version(name(isKey), RegistryClient.LATEST));
        } catch (RegistryException e) {
            throw RegistryAccess.refusal(
                    e, Formats.sentence("Cannot find out whether " + topic + " has a schema: " + e.text()));
        }
    }

    private RecordEncoder encoder(SchemaVersion version, String owner) {
        try {
            return RecordEncoder.of(Objects.requireNonNull(registry), version, limits);
        } catch (RegistryException | InvalidSchemaException e) {
            String text = Formats.sentence("Cannot use the schema of " + owner + ": " + e.getMessage());
            throw e instanceof RegistryException failure
                    ? RegistryAccess.refusal(failure, text)
                    : Refusal.badInput(text);
        }
    }
}
