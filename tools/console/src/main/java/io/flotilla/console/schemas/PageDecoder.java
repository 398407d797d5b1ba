package io.flotilla.console.schemas;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.schemas.client.SubjectDecoder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decodes for one page, for a limited time, and counts what it could not decode. For one thread. */
public final class PageDecoder implements Decoder {
    /** A few bytes can decode to megabytes, and every record can name another schema. */
    private static final Duration MAX_TIME = Duration.ofSeconds(10);

    private final boolean on;
    private final Supplier<Decoder> loader;
    private final Function<Decoder, UnencodedMarker> marker;
    private final ChosenSubjects subjects;
    private long startNanos = System.nanoTime();
    private @Nullable Decoder decoder;
    private @Nullable String firstProblem;

    PageDecoder(
            boolean on, Supplier<Decoder> loader, Function<Decoder, UnencodedMarker> marker, ChosenSubjects subjects) {
        this.subjects = subjects;
        this.marker = marker;
        this.on = on;
        this.loader = loader;
    }

    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        boolean namesSchema = on && RegistryDecoder.namesSchema(isKey, bytes, headers);
        // Avro without an id can start like an id, but a header leaves no doubt.
        SubjectDecoder chosen =
                namesSchema && RegistryDecoder.header(isKey, headers) != null ? null : subjects.decoder(isKey);
        if (!namesSchema && chosen == null) {
            return null;
        }
        if (System.nanoTime() - startNanos > MAX_TIME.toNanos()) {
            firstProblem = "decoding took more than " + MAX_TIME.toSeconds() + " s";
            return null;
        }
        Decoded decoded = chosen == null ? null : RegistryDecoder.decoded(chosen.decode(bytes.nioBuffer()));
        if (namesSchema && (decoded == null || decoded.json() == null)) {
            decoded = byId().decode(topic, isKey, bytes, headers);
        }
        if (firstProblem == null && decoded != null) {
            firstProblem = decoded.problem();
        }
        return decoded;
    }

    private Decoder byId() {
        if (decoder == null) {
            decoder = loader.get();
        }
        return decoder;
    }

    public ChosenSubjects subjects() {
        return subjects;
    }

    /** Adds marks for the page's topic to the decoder that the user chose. It may wait for the registry. */
    public UnencodedMarker marking(Decoder chosen) {
        UnencodedMarker marking = marker.apply(chosen);
        // The wait for the registry is no time spent on decoding.
        startNanos = System.nanoTime();
        return marking;
    }

    /** Why some record stayed undecoded; null if none did. */
    public @Nullable String problem() {
        return firstProblem;
    }
}
