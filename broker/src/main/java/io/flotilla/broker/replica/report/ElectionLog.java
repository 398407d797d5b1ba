package io.flotilla.broker.replica.report;

import io.flotilla.broker.env.LogBursts;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs leadership changes: each one of the cluster metadata, and those of other partitions in bursts. Thread-safe. */
@NullMarked
public record ElectionLog(LogBursts bursts) {
    // Operators set levels by this name, which the class had before it moved.
    private static final Logger LOG = LoggerFactory.getLogger("io.flotilla.broker.replica.ElectionLog");

    private static final String METADATA = "__cluster_metadata-0";
    private static final LogBursts.Kind WON =
            new LogBursts.Kind(LOG, "This broker became the leader of {} more partitions");
    private static final LogBursts.Kind LOST =
            new LogBursts.Kind(LOG, "This broker stopped leading {} more partitions");

    public void won(String partition, int term, long offset) {
        log(WON, partition, "{}: leader in term {} from offset {}", partition, term, offset);
    }

    public void lost(String partition, int term) {
        log(LOST, partition, "{}: no longer the leader, term {}", partition, term);
    }

    private void log(LogBursts.Kind kind, String partition, String text, Object... arguments) {
        if (partition.equals(METADATA)) {
            LOG.info(text, arguments);
        } else {
            bursts.log(kind, text, arguments);
        }
    }
}
