package io.flotilla.console.records;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes as the request asks: as numbers, else as records of an internal topic, else with the registry. Numbers come first, because a
 * small one starts with the zero byte that also announces a schema.
 */
record ChosenDecoder(@Nullable NumberType keys, @Nullable NumberType values, Decoder schemas) implements Decoder {
    static Decoder of(Visit visit, Decoder schemas) {
        return Rendering.named(visit.text("format")) == Rendering.HEX
                ? Decoder.NONE
                : new ChosenDecoder(numberType(visit, "keys"), numberType(visit, "values"), schemas);
    }

    private static @Nullable NumberType numberType(Visit visit, String field) {
        return visit.text(field).isEmpty()
                ? null
                : NumberType.named(visit.text(field))
                        .orElseThrow(() ->
                                Refusal.badInput("'" + field + "' must be int16, int32, int64, float or double."));
    }

    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        NumberType type = isKey ? keys : values;
        if (type != null) {
            return number(type, bytes);
        }
        return isKey && InternalRecords.knows(topic)
                ? InternalRecords.decode(topic, bytes, null)
                : schemas.decode(topic, isKey, bytes, headers);
    }

    @Override
    public @Nullable Decoded decodeValue(
            String topic, @Nullable ByteBuf key, ByteBuf value, List<RecordHeader> headers) {
        return values == null && key != null && InternalRecords.knows(topic)
                ? InternalRecords.decode(topic, key, value)
                : decode(topic, false, value, headers);
    }

    private static Decoded number(NumberType type, ByteBuf bytes) {
        if (bytes.readableBytes() != type.bytes()) {
            return new Decoded(
                    "",
                    null,
                    0,
                    null,
                    "%s takes %d bytes, not %d".formatted(type.label(), type.bytes(), bytes.readableBytes()));
        }
        Number number = type.read(bytes.nioBuffer());
        // JSON has no NaN or infinity.
        return new Decoded(
                "", null, 0, Double.isFinite(number.doubleValue()) ? number.toString() : "\"" + number + "\"", null);
    }
}
