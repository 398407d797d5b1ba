package io.flotilla.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.output.Escapes;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.RecordType;
import io.flotilla.client.records.TypedDecoder;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How {@code consume} prints records by a type or a schema, and as bytes with a warning where that fails. For one thread. */
@NullMarked
final class Decoding {
    private static final int MAX_WARNINGS = 10;

    private final TypedDecoder decoder;
    private final Consumer<String> warnings;
    private final Set<String> ambiguities = new HashSet<>();
    private long failures;

    Decoding(TypedDecoder decoder, Consumer<String> warnings) {
        this.decoder = decoder;
        this.warnings = warnings;
    }

    /** Returns null unless the user chose a type. */
    @Nullable
    RecordType type(boolean isKey) {
        return decoder.type(isKey);
    }

    /** Returns null for a tombstone, and for bytes that stay as they are. */
    @Nullable
    Decoded decode(TopicPartition partition, Record record, boolean isKey) {
        ByteBuf bytes = isKey ? record.key() : record.value();
        Decoded decoded = bytes == null ? null : decoder.decode(partition.topic(), isKey, bytes, record.headers());
        if (decoded != null && decoded.problem() != null && ++failures <= MAX_WARNINGS) {
            warnings.accept(Escapes.line("cannot decode the %s at offset %d of %s%s: %s"
                    .formatted(
                            isKey ? "key" : "value",
                            record.offset(),
                            partition,
                            type(isKey) == null ? " with schema " + decoded.schemaId() : "",
                            decoded.problem())));
            if (failures == MAX_WARNINGS) {
                warnings.accept("further failures are not reported; --json gives each one's reason");
            }
        }
        String ambiguity = decoded == null ? null : decoded.ambiguity();
        if (ambiguity != null && ambiguities.size() < MAX_WARNINGS && ambiguities.add(ambiguity)) {
            warnings.accept(Escapes.line("the %s at offset %d of %s is ambiguous, as later ones may be: %s"
                    .formatted(isKey ? "key" : "value", record.offset(), partition, ambiguity)));
        }
        return decoded;
    }

    /** Returns the type's text or the schema's JSON, or hex after a failure, or else the bytes themselves. */
    @Nullable
    ByteBuf text(TopicPartition partition, Record record, boolean isKey) {
        ByteBuf bytes = isKey ? record.key() : record.value();
        Decoded decoded = decode(partition, record, isKey);
        if (decoded == null) {
            return bytes;
        }
        String json = decoded.json();
        if (json == null) {
            return Unpooled.copiedBuffer("0x" + ByteBufUtil.hexDump(bytes), UTF_8);
        }
        // The text of a type has no quotes of its own.
        return Unpooled.copiedBuffer(type(isKey) == null ? json : json.replace("\"", ""), UTF_8);
    }
}
