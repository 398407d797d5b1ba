package io.flotilla.client.records;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Takes texts from a whole record, of which a {@link Found.Preview} otherwise keeps only the beginning. */
@NullMarked
@FunctionalInterface
public interface Projection {
    Projection NONE = record -> List.of();

    /** Returns the {@link Found.Preview#cells}, which must be short. It neither keeps nor changes the buffers. */
    List<String> cells(Candidate record);
}
