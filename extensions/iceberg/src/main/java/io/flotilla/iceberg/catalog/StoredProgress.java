package io.flotilla.iceberg.catalog;

import static java.util.stream.Collectors.joining;

import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.rows.OwnFiles;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.StreamSupport;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;

/**
 * A table's progress, as the table stores it. Each commit writes it twice: to its snapshot's summary, which follows a rollback, and to
 * the table's properties, which survive the expiry of snapshots.
 */
public final class StoredProgress {
    private static final String TOPIC_ID = OwnFiles.TOPIC_ID;
    static final String OFFSETS = "flotilla.offsets";
    private static final String SKIPPED_OFFSETS = "flotilla.skipped-offsets";
    private static final String LAST_GAP_MS = "flotilla.last-gap-ms";

    // Release 0.4.0 does not write these two.
    private static final String ERROR_ROWS = "flotilla.error-rows";
    private static final String LAST_ERROR_MS = "flotilla.last-error-ms";

    /** Only in summaries, because release 0.4.0 would advance the offsets and leave this property stale. */
    private static final String LEADER_EPOCHS = "flotilla.leader-epochs";

    /** Of the snapshot that the values were written with; 0 in a new table. */
    private static final String SEQUENCE_NUMBER = "flotilla.sequence-number";

    private static final String ADVICE = ". Set iceberg.table to another name";

    private StoredProgress() {}

    /**
     * Returns the progress of the table's current snapshot.
     *
     * @throws IllegalStateException with a message for the operator, if the table does not tell
     */
    public static Progress read(Table table) {
        try {
            Map<String, String> stored = find(table);
            return new Progress(
                    UUID.fromString(get(stored, TOPIC_ID)),
                    Arrays.stream(get(stored, OFFSETS).split(",", -1))
                            .map(Long::valueOf)
                            .toList(),
                    Arrays.stream(stored.getOrDefault(LEADER_EPOCHS, "").split(",", -1))
                            .filter(epoch -> !epoch.isEmpty())
                            .map(Integer::valueOf)
                            .toList(),
                    Long.parseLong(get(stored, SKIPPED_OFFSETS)),
                    Long.parseLong(get(stored, LAST_GAP_MS)),
                    Long.parseLong(stored.getOrDefault(ERROR_ROWS, "0")),
                    Long.parseLong(stored.getOrDefault(LAST_ERROR_MS, "-1")));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException("The table's flotilla.* properties are malformed" + ADVICE, e);
        }
    }

    /** Whether the snapshot stores a progress, as all of Flotilla's do. */
    public static boolean isIn(Snapshot snapshot) {
        return snapshot.summary() != null && snapshot.summary().containsKey(OFFSETS);
    }

    /** Whether no topic has claimed the table. */
    static boolean isAbsent(Table table) {
        return !table.properties().containsKey(TOPIC_ID)
                && !table.properties().containsKey(OFFSETS)
                && StreamSupport.stream(table.snapshots().spliterator(), false).noneMatch(StoredProgress::isIn);
    }

    private static Map<String, String> find(Table table) {
        long oldest = 0;
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (isIn(snapshot)) {
                return snapshot.summary();
            }
            oldest = snapshot.sequenceNumber();
        }
        // The properties apply only if their snapshot was an ancestor of those that are left.
        if (Long.parseLong(get(table.properties(), SEQUENCE_NUMBER)) > oldest) {
            throw new IllegalStateException(
                    "The table was rolled back to a snapshot whose offsets have expired" + ADVICE);
        }
        return table.properties();
    }

    private static String get(Map<String, String> stored, String name) {
        String value = stored.get(name);
        if (value == null) {
            throw new IllegalStateException("The table's property " + name + " was removed" + ADVICE);
        }
        return value;
    }

    static Map<String, String> summary(Progress progress) {
        return Map.of(
                TOPIC_ID, progress.topicId().toString(),
                OFFSETS, progress.offsets().stream().map(String::valueOf).collect(joining(",")),
                LEADER_EPOCHS,
                        progress.leaderEpochs().stream().map(String::valueOf).collect(joining(",")),
                SKIPPED_OFFSETS, Long.toString(progress.skippedOffsets()),
                LAST_GAP_MS, Long.toString(progress.lastGapMs()),
                ERROR_ROWS, Long.toString(progress.errorRows()),
                LAST_ERROR_MS, Long.toString(progress.lastErrorMs()));
    }

    static Map<String, String> properties(Progress progress, long sequenceNumber) {
        Map<String, String> properties = new HashMap<>(summary(progress));
        properties.remove(LEADER_EPOCHS);
        properties.put(SEQUENCE_NUMBER, Long.toString(sequenceNumber));
        return properties;
    }
}
