package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.records.Decoded;
import io.flotilla.console.schemas.PageDecoder;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.schemas.RegistryDecoder;
import io.flotilla.console.schemas.TopicSubjects;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.schemas.client.RecordEncoder;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the key and value of a submitted form for the topic that gets them. Bytes that name no schema reach a topic with a subject only
 * if the user chose that, among the {@link EncodingChoices}. For one record.
 */
final class FormEncoder {
    private static final String WAY_OUT = " Nothing was written. To write the %s as it is, choose \"Not encoded\".";

    private final Visit visit;
    private final RegistryAccess registry;
    private final TopicSubjects subjects;
    private final List<RecordHeader> headers;

    FormEncoder(Visit visit, RegistryAccess registry, String topic, List<RecordHeader> headers) {
        this.visit = visit;
        this.registry = registry;
        this.subjects = registry.subjects(visit, topic);
        this.headers = new ArrayList<>(headers);
    }

    /** Returns the headers, without those that name the schema of a part that has since been encoded with another. */
    List<RecordHeader> headers() {
        return List.copyOf(headers);
    }

    /** Takes the bytes for JSON if the topic has a subject. Null stays null. */
    byte @Nullable [] encode(boolean isKey, byte @Nullable [] bytes) {
        if (bytes == null || isRaw(isKey)) {
            return bytes;
        }
        return newest(isKey).map(encoder -> encode(isKey, bytes, encoder, null)).orElse(bytes);
    }

    /** Like {@link #encode(boolean, byte[])} for bytes that were not typed as text, and so may be encoded already. */
    byte @Nullable [] encodeBinary(boolean isKey, byte @Nullable [] bytes) {
        if (bytes == null || isRaw(isKey) || !isEncoded(isKey, bytes)) {
            return encode(isKey, bytes);
        }
        if (newest(isKey).isPresent()) {
            requireDecodable(isKey, bytes);
        }
        return bytes;
    }

    /** Avro without an id, or a number, can start like a schema id. The topic's consumers would fail on such bytes. */
    private void requireDecodable(boolean isKey, byte[] bytes) {
        PageDecoder decoder = registry.decoder(visit);
        decoder.subjects().load();
        Decoded decoded = decoder.decode(subjects.topic(), isKey, Unpooled.wrappedBuffer(bytes), headers);
        if (decoded == null || decoded.json() == null || decoded.schemaId().isEmpty()) {
            String why = Objects.requireNonNullElse(decoder.problem(), "it has no schema id");
            throw Refusal.badInput(Formats.sentence("Consumers that use %s could not decode the %s: %s"
                            .formatted(subjects.name(isKey), part(isKey), why))
                    + WAY_OUT.formatted(part(isKey)));
        }
    }

    /**
     * Encodes JSON that began as a part of another record. That part's schema applies, unless the record goes to another topic whose
     * subject lacks that schema. With its own schema, a part that was not edited keeps its bytes.
     */
    byte[] encodeEdited(boolean isKey, byte[] json, Record source) {
        ByteBuf original = isKey ? source.key() : source.value();
        if (isRaw(isKey)) {
            return json;
        }
        if (original == null) {
            throw Refusal.badInput("The original record has no " + part(isKey) + ".");
        }
        TopicSubjects.Encoded was = subjects.decode(isKey, original.nioBuffer(), source.headers());
        boolean belongs = subjects.topic().equals(visit.text("topic"))
                || subjects.name(isKey).equals(was.encoder().version().subject());
        Optional<RecordEncoder> other = belongs ? Optional.empty() : newest(isKey);
        byte[] bytes = ByteBufUtil.getBytes(original);
        if (other.isEmpty() && choice(isKey).isEmpty() && isEncoded(isKey, bytes) && isSame(was.json(), json)) {
            return bytes;
        }
        return encode(isKey, json, other.orElse(was.encoder()), was.message());
    }

    private static boolean isSame(String decoded, byte[] typed) {
        return Rendering.json(decoded, true).orElse(decoded).equals(new String(typed, UTF_8).strip());
    }

    private byte[] encode(boolean isKey, byte[] json, RecordEncoder encoder, @Nullable String usualMessage) {
        String message = !choice(isKey).isEmpty()
                ? choice(isKey)
                : usualMessage != null && encoder.schema().names().contains(usualMessage) ? usualMessage : null;
        try {
            byte[] encoded = encoder.encode(json, message);
            headers.removeIf(header -> header.key().equals(SchemaId.header(isKey)));
            return encoded;
        } catch (InvalidDataException e) {
            throw Refusal.badInput(
                    Formats.sentence("The " + part(isKey) + " " + e.getMessage()) + WAY_OUT.formatted(part(isKey)));
        }
    }

    private Optional<RecordEncoder> newest(boolean isKey) {
        Optional<RecordEncoder> encoder;
        try {
            encoder = subjects.encoder(isKey);
        } catch (Refusal e) {
            throw e.followedBy(WAY_OUT.formatted(part(isKey)));
        }
        if (encoder.isEmpty() && !choice(isKey).isEmpty()) {
            throw Refusal.badInput(
                    "There is no subject " + subjects.name(isKey) + "." + WAY_OUT.formatted(part(isKey)));
        }
        return encoder;
    }

    private boolean isEncoded(boolean isKey, byte[] bytes) {
        return RegistryDecoder.namesSchema(isKey, Unpooled.wrappedBuffer(bytes), headers);
    }

    private boolean isRaw(boolean isKey) {
        return choice(isKey).equals(EncodingChoices.RAW);
    }

    private String choice(boolean isKey) {
        return visit.text(part(isKey) + "Encoding");
    }

    private static String part(boolean isKey) {
        return isKey ? "key" : "value";
    }
}
