package io.flotilla.console.records;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.RecordType;
import io.flotilla.client.records.TypedDecoder;
import io.flotilla.console.schemas.PageDecoder;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes as the request asks: as a type, else as records of an internal topic, else with the registry. */
record ChosenDecoder(@Nullable RecordType keys, @Nullable RecordType values, Decoder schemas) implements Decoder {
    static Decoder of(Visit visit, PageDecoder schemas) {
        schemas.subjects().load();
        return Rendering.named(visit.text("format")) == Rendering.HEX
                ? Decoder.NONE
                : new ChosenDecoder(TypeChoices.chosen(visit, "keys"), TypeChoices.chosen(visit, "values"), schemas);
    }

    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        RecordType type = isKey ? keys : values;
        if (type != null) {
            return TypedDecoder.decode(type, bytes);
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
}
