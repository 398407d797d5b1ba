package io.flotilla.broker.replica.report;

import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs the leadership changes of one shard. The first few of a burst get a line each; the rest go to DEBUG and into a summary. For
 * the shard's loop.
 */
@NullMarked
public final class ElectionLog {
    static final int MAX_LINES = 20;

    // Operators set levels by this name, which the class had before it moved.
    private static final Logger LOG = LoggerFactory.getLogger("io.flotilla.broker.replica.ElectionLog");

    /** Lines written at INFO in this burst; at most {@link #MAX_LINES}. */
    private int lines;

    private int unlistedWins;
    private int unlistedLosses;

    public void won(String partition, int term, long offset) {
        Level level = nextLevel();
        if (level == Level.DEBUG) {
            unlistedWins++;
        }
        LOG.atLevel(level).log("{}: leader in term {} from offset {}", partition, term, offset);
    }

    public void lost(String partition, int term) {
        Level level = nextLevel();
        if (level == Level.DEBUG) {
            unlistedLosses++;
        }
        LOG.atLevel(level).log("{}: no longer the leader, term {}", partition, term);
    }

    /** Writes the summary, if there is something to sum up. A burst ends with the first period that needs none. */
    public void summarize() {
        if (unlistedWins + unlistedLosses == 0) {
            lines = 0;
            return;
        }
        LOG.info(
                "This broker became the leader of {} more partitions and stopped leading {}; DEBUG lists them",
                unlistedWins,
                unlistedLosses);
        unlistedWins = 0;
        unlistedLosses = 0;
    }

    private Level nextLevel() {
        if (lines == MAX_LINES) {
            return Level.DEBUG;
        }
        lines++;
        return Level.INFO;
    }
}
