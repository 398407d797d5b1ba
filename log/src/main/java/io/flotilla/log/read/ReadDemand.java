package io.flotilla.log.read;

import org.jspecify.annotations.NullMarked;

/**
 * How far behind the commit index a log's readers have lately started, in indexes. It ages only while the log grows, so a quiet log
 * still knows its readers when the next record comes. Not thread-safe.
 */
@NullMarked
final class ReadDemand {
    /** The longest distance in this period and in the one before; 0 without a reader. A new log may have readers. */
    private long current = 1;

    private long previous;

    void read(long distance) {
        current = Math.max(current, distance);
    }

    void nextPeriod() {
        previous = current;
        current = 0;
    }

    /** How many committed indexes are worth keeping. It leaves a margin for readers that come a little later than before. */
    long indexes() {
        return 2 * Math.max(current, previous);
    }
}
