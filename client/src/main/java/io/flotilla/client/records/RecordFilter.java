package io.flotilla.client.records;

import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses the records that a {@link RecordQuery} returns. */
@NullMarked
@FunctionalInterface
public interface RecordFilter {
    RecordFilter ALL = record -> true;

    /** It neither keeps nor changes the buffers. */
    boolean matches(Candidate record);

    /** A record during one call. A key or value that the query's decoder decodes is its JSON, in UTF-8. */
    interface Candidate {
        @Nullable
        ByteBuf key();

        @Nullable
        ByteBuf value();

        List<RecordHeader> headers();
    }
}
