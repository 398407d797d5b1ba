package io.flotilla.log.flush;

import org.jspecify.annotations.NullMarked;

/** What tests vary in a {@link Flusher}. Brokers run the defaults. Implementations are thread-safe. */
@NullMarked
public interface FlushRules {
    /** A flush round writes only what the disk manages in a short time. Otherwise one busy log would stop the others, and the votes. */
    default boolean boundsFlushRounds() {
        return true;
    }

    /** The most bytes of one log that the round with this number journals. Every limit is safe. */
    default int journalLimit(int chosenBytes, long round) {
        return chosenBytes;
    }
}
