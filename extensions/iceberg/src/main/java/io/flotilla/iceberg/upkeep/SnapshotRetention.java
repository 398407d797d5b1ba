package io.flotilla.iceberg.upkeep;

import static java.util.concurrent.TimeUnit.DAYS;

import io.flotilla.iceberg.catalog.StoredProgress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.SnapshotUtil;

/** Chooses the snapshots to expire. Iceberg's own choice reads the system clock, removes old tags, and knows nothing of our progress. */
final class SnapshotRetention {
    // Both apply unless the user sets an age.
    private static final long DEFAULT_MAX_AGE_MS = DAYS.toMillis(1);
    private static final int DEFAULT_MAX_SNAPSHOTS = 200;

    private final TableMetadata table;
    private final long nowMs;
    private final Set<Long> kept = new HashSet<>();

    private SnapshotRetention(TableMetadata table, long nowMs) {
        this.table = table;
        this.nowMs = nowMs;
    }

    /** Returns ids, the oldest snapshot's first. The table must have a current snapshot. */
    static List<Long> expired(TableMetadata table, long nowMs) {
        return new SnapshotRetention(table, nowMs).expired();
    }

    private List<Long> expired() {
        SnapshotRef main = table.ref(SnapshotRef.MAIN_BRANCH);
        keepHistory(main);
        long historyStart = kept.stream()
                .mapToLong(id -> table.snapshot(id).sequenceNumber())
                .min()
                .orElseThrow();
        for (SnapshotRef ref : table.refs().values()) {
            if (ref.isBranch()) {
                keepHistory(ref);
            } else {
                keep(ref.snapshotId());
            }
        }
        Set<Long> onMain = new HashSet<>(SnapshotUtil.ancestorIds(table.currentSnapshot(), table::snapshot));
        // Outside the main branch, another writer may yet publish its snapshots, and a user may undo a recent rollback
        // of ours.
        return table.snapshots().stream()
                .filter(snapshot -> !kept.contains(snapshot.snapshotId()))
                .filter(snapshot -> onMain.contains(snapshot.snapshotId())
                        || (StoredProgress.isIn(snapshot) && snapshot.sequenceNumber() < historyStart))
                .sorted(Comparator.comparingLong(Snapshot::sequenceNumber))
                .map(Snapshot::snapshotId)
                .toList();
    }

    private void keepHistory(SnapshotRef branch) {
        Long ageMs = branch.maxSnapshotAgeMs() != null
                ? branch.maxSnapshotAgeMs()
                : PropertyUtil.propertyAsNullableLong(table.properties(), TableProperties.MAX_SNAPSHOT_AGE_MS);
        int min = Objects.requireNonNullElse(
                branch.minSnapshotsToKeep(), table.propertyAsInt(TableProperties.MIN_SNAPSHOTS_TO_KEEP, 1));
        int max = ageMs == null ? DEFAULT_MAX_SNAPSHOTS : Integer.MAX_VALUE;
        long cutoffMs = nowMs - Objects.requireNonNullElse(ageMs, DEFAULT_MAX_AGE_MS);
        int count = 0;
        for (Snapshot snapshot : SnapshotUtil.ancestorsOf(branch.snapshotId(), table::snapshot)) {
            // The first one before the cutoff stays, because queries read it until its successor came.
            keep(snapshot.snapshotId());
            if (++count >= min && (count >= max || snapshot.timestampMillis() < cutoffMs)) {
                return;
            }
        }
    }

    /** Also keeps the ancestors up to the one with the progress, so that the export survives a rollback to this snapshot. */
    private void keep(long id) {
        for (Snapshot snapshot : SnapshotUtil.ancestorsOf(id, table::snapshot)) {
            if (!kept.add(snapshot.snapshotId()) || StoredProgress.isIn(snapshot)) {
                return;
            }
        }
    }
}
