package io.flotilla.console.schemas;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Excerpt;
import io.flotilla.console.web.Refusal;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes with another decoder, and marks the keys and values that name no schema although their topic has a subject for them.
 *
 * @param keys the topic's subject for keys; null if it has none
 * @param problem why the subjects are unknown, so that nothing is marked; null if they are known
 */
public record UnencodedMarker(
        Decoder decoder,
        @Nullable String keys,
        @Nullable String values,
        @Nullable String problem) implements Decoder {

    /** Asks the registry now, so that the wait does not count as time to read. Throws a {@link Refusal} if it gets no answer. */
    static UnencodedMarker of(Decoder decoder, TopicSubjects subjects) {
        return new UnencodedMarker(
                decoder,
                subjects.exists(true) ? subjects.name(true) : null,
                subjects.exists(false) ? subjects.name(false) : null,
                null);
    }

    /** A mark has a subject, but neither a schema id nor a version. */
    public static boolean isMarked(@Nullable Excerpt bytes) {
        return bytes != null
                && bytes.schema() != null
                && bytes.schema().id().isEmpty()
                && bytes.schema().version() == 0
                && bytes.schema().subject() != null;
    }

    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        return orMark(decoder.decode(topic, isKey, bytes, headers), isKey, bytes, headers);
    }

    @Override
    public @Nullable Decoded decodeValue(
            String topic, @Nullable ByteBuf key, ByteBuf value, List<RecordHeader> headers) {
        return orMark(decoder.decodeValue(topic, key, value, headers), false, value, headers);
    }

    private @Nullable Decoded orMark(
            @Nullable Decoded decoded, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        String subject = isKey ? keys : values;
        return decoded != null || subject == null || RegistryDecoder.namesSchema(isKey, bytes, headers)
                ? decoded
                : new Decoded("", subject, 0, null, "it names no schema");
    }
}
