package io.flotilla.client.records;

import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.text.Amounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys and values as the types that a user chose. A type comes before a schema, because a small number starts with the zero byte
 * that also announces a schema.
 *
 * @param keys null leaves keys to {@code untyped}
 * @param values likewise
 */
@NullMarked
public record TypedDecoder(
        @Nullable RecordType keys, @Nullable RecordType values, Decoder untyped) implements Decoder {
    /** Returns null for a string or a UUID, whose bytes are its text. */
    public static @Nullable Decoded decode(RecordType type, ByteBuf bytes) {
        if (type == RecordType.STRING) {
            return null;
        }
        int size = bytes.readableBytes();
        if (type.size() >= 0 && type.size() != size) {
            return problem("%s takes %s, not %d".formatted(type, Amounts.count(type.size(), "byte"), size));
        }
        String text = type.decode(ByteBufUtil.getBytes(bytes)).orElse(null);
        if (text == null) {
            return problem("it is not of type " + type);
        }
        return type == RecordType.UUID
                ? null
                : new Decoded("", null, 0, type.isJsonLiteral(text) ? text : "\"" + text + "\"", null);
    }

    private static Decoded problem(String problem) {
        return new Decoded("", null, 0, null, problem);
    }

    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        RecordType type = type(isKey);
        return type == null ? untyped.decode(topic, isKey, bytes, headers) : decode(type, bytes);
    }

    /** Returns the type of keys or of values; null if the user chose none. */
    public @Nullable RecordType type(boolean isKey) {
        return isKey ? keys : values;
    }
}
