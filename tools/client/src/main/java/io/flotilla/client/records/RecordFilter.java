package io.flotilla.client.records;

import org.jspecify.annotations.NullMarked;

/** Chooses the records that a {@link RecordQuery} returns. */
@NullMarked
@FunctionalInterface
public interface RecordFilter {
    RecordFilter ALL = record -> true;

    /** It neither keeps nor changes the buffers. */
    boolean matches(Candidate record);
}
