package io.flotilla.iceberg.commit;

import io.flotilla.iceberg.progress.Continuation;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ExportTableResponse.Range;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a committer from a table whose offsets name other records than its topic's, until the operator confirms a {@link Continuation}.
 * No advice says to drop a table: it may be another cluster's. Calls block.
 */
record TableOwnership(Target target, Brokers brokers, Tables tables) {
    private static final Logger LOG = LoggerFactory.getLogger(TableOwnership.class);

    /** Returns the table's current version, or throws {@link IllegalStateException} with advice if it is not this topic's. */
    Tables.Version open() {
        Tables.Version table = load();
        if (isOwn(table)) {
            return table;
        }
        ClusterRestoreRecord restore = brokers.restore()
                .filter(record -> record.sourceTopicId().equals(table.progress().topicId())
                        && !record.endOffsets().isEmpty())
                .orElseThrow(
                        () -> new IllegalStateException(
                                "The table belongs to another topic, or to an earlier topic of this name. Set iceberg.table to another name"));
        Continuation continuation = Continuation.afterRestore(table.progress(), target.topicId(), restore.endOffsets());
        if (commitIfConfirmed(table, continuation)) {
            Tables.Version continued = load();
            if (isOwn(continued)) {
                return continued;
            }
        }
        throw new IllegalStateException(
                "The table belongs to the topic that this one was restored from. In a rehearsal, leave the table"
                        + " alone and set iceberg.mode=off. Only if that topic is gone for good, "
                        + continuation.advice());
    }

    /** Moves the table back to where the round's leaders found their logs diverged, or gives the round a problem. */
    void resolveDivergence(Round round) {
        List<Range> diverged = round.diverged();
        if (diverged.isEmpty()) {
            return;
        }
        Tables.Version table = open();
        Continuation continuation = Continuation.afterRecovery(table.progress(), diverged);
        if (!continuation.lost().isEmpty() && !commitIfConfirmed(table, continuation)) {
            round.setProblem(
                    "The topic lost records that the table has, as in a forced recovery. To export the new records, "
                            + continuation.advice());
        }
    }

    private boolean commitIfConfirmed(Tables.Version table, Continuation continuation) {
        if (!continuation.code().equals(target.settings().continueCode())
                || !table.append(List.of(), continuation.next())) {
            return false;
        }
        LOG.info("Topic {} continues table {}", target.topic(), target.table());
        continuation
                .lost()
                .forEach(lost -> LOG.warn(
                        "Table {} keeps the rows of lost records, and repeats their offsets: {}",
                        target.table(),
                        lost));
        return true;
    }

    private Tables.Version load() {
        return tables.open(target, Progress.initial(target.topicId(), brokers.partitions()));
    }

    private boolean isOwn(Tables.Version table) {
        return table.progress().topicId().equals(target.topicId());
    }
}
