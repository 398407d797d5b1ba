package io.flotilla.broker.replica.report;

import io.flotilla.broker.env.LogBursts;
import io.flotilla.raft.host.ElectionCause;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs leadership changes with their causes: each one of the cluster metadata, and those of other partitions in bursts. Thread-safe. */
@NullMarked
public record ElectionLog(LogBursts bursts) {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionLog.class);

    private static final String METADATA = "__cluster_metadata-0";

    public void won(String partition, int term, long offset, ElectionCause cause) {
        log(
                burst("became the leader of", cause),
                partition,
                "{}: leader in term {} from offset {}, because {}",
                partition,
                term,
                offset,
                cause);
    }

    public void lost(String partition, int term, ElectionCause cause) {
        log(
                burst("stopped leading", cause),
                partition,
                "{}: no longer the leader, term {}, because {}",
                partition,
                term,
                cause);
    }

    /** One burst for each cause. Reasons are free text, so they would make the number of bursts unbounded. */
    private static LogBursts.Kind burst(String change, ElectionCause cause) {
        return new LogBursts.Kind(LOG, "This broker " + change + " {} more partitions, because " + cause.summary());
    }

    private void log(LogBursts.Kind kind, String partition, String text, Object... arguments) {
        if (partition.equals(METADATA)) {
            LOG.info(text, arguments);
        } else {
            bursts.log(kind, text, arguments);
        }
    }
}
