package io.flotilla.client.records;

import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Turns the keys and values that name a schema into JSON. It may block. */
@NullMarked
@FunctionalInterface
public interface Decoder {
    /** Leaves all bytes as they are. */
    Decoder NONE = (topic, isKey, bytes, headers) -> null;

    /** Returns null for bytes that name no schema. It neither keeps nor changes the buffers. */
    @Nullable
    Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers);

    /** Like {@link #decode} for a value, whose layout may depend on its key. */
    default @Nullable Decoded decodeValue(
            String topic, @Nullable ByteBuf key, ByteBuf value, List<RecordHeader> headers) {
        return decode(topic, false, value, headers);
    }
}
