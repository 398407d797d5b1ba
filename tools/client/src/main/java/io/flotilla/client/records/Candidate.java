package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A record as a {@link RecordFilter} sees it. The <i>forms</i> of a key or value are its bytes or, if the decoder decodes it, its JSON
 * and its {@link Decoded#otherForms}, in UTF-8. Null has none. Valid as long as the record's buffers. For one thread.
 */
@NullMarked
public final class Candidate {
    private final String topic;
    private final Record record;
    private final Decoder decoder;
    private @Nullable List<ByteBuf> keyForms;
    private @Nullable List<ByteBuf> valueForms;

    public Candidate(String topic, Record record, Decoder decoder) {
        this.topic = topic;
        this.record = record;
        this.decoder = decoder;
    }

    /** The stored bytes. */
    public @Nullable ByteBuf key() {
        return record.key();
    }

    public List<ByteBuf> keyForms() {
        if (keyForms == null) {
            ByteBuf key = record.key();
            keyForms = key == null ? List.of() : forms(key, decoder.decode(topic, true, key, headers()));
        }
        return keyForms;
    }

    public List<ByteBuf> valueForms() {
        if (valueForms == null) {
            ByteBuf value = record.value();
            valueForms = value == null
                    ? List.of()
                    : forms(value, decoder.decodeValue(topic, record.key(), value, headers()));
        }
        return valueForms;
    }

    public List<RecordHeader> headers() {
        return record.headers();
    }

    private static List<ByteBuf> forms(ByteBuf bytes, @Nullable Decoded decoded) {
        if (decoded == null || decoded.json() == null) {
            return List.of(bytes);
        }
        return Stream.concat(Stream.of(decoded.json()), decoded.otherForms().get().stream())
                .distinct()
                .map(json -> Unpooled.wrappedBuffer(json.getBytes(UTF_8)))
                .toList();
    }
}
