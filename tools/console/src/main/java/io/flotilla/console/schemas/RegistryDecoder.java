package io.flotilla.console.schemas;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.schemas.client.RecordDecoder;
import io.flotilla.schemas.client.SchemaVersion;
import io.flotilla.schemas.client.Subjects;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Kafka records with a registry's schemas, for the console and for {@code flotilla consume}. Thread-safe.
 *
 * @param context where to look for ids first
 */
public record RegistryDecoder(RecordDecoder schemas, String context) implements Decoder {
    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        RecordDecoder.Result result = schemas.decode(
                Subjects.in(context, Subjects.of(topic, isKey)), bytes.nioBuffer(), header(isKey, headers));
        return result == null ? null : decoded(result);
    }

    static Decoded decoded(RecordDecoder.Result result) {
        SchemaVersion schema = result.schema();
        return new Decoded(
                result.id(),
                schema == null ? null : schema.subject(),
                schema == null ? 0 : schema.version(),
                result.json(),
                result.problem(),
                result.ambiguity(),
                result.otherForms());
    }

    /** Whether {@link #decode} would return a result. It asks no registry. */
    public static boolean namesSchema(boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        return RecordDecoder.namesSchema(bytes.nioBuffer(), header(isKey, headers));
    }

    static @Nullable ByteBuffer header(boolean isKey, List<RecordHeader> headers) {
        ByteBuf last = null;
        for (RecordHeader header : headers) {
            last = header.key().equals(SchemaId.header(isKey)) ? header.value() : last;
        }
        return last == null ? null : last.nioBuffer();
    }
}
