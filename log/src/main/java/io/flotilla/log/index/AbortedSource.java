package io.flotilla.log.index;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds aborted transactions, perhaps in files. Blocks. */
@NullMarked
@FunctionalInterface
public interface AbortedSource {
    /**
     * Returns those that begin below {@code toOffset} and whose marker is at or above {@code fromOffset}, by first offset.
     *
     * @throws CorruptAbortFileException if a file is corrupt or missing; the list is never incomplete
     */
    List<AbortedTransaction> between(long fromOffset, long toOffset) throws IOException;
}
