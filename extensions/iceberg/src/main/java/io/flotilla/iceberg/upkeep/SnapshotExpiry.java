package io.flotilla.iceberg.upkeep;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.flotilla.broker.env.Clock;
import io.flotilla.iceberg.catalog.TableVersion;
import io.flotilla.iceberg.rows.OwnFiles;
import java.io.IOException;
import java.util.function.Predicate;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.util.LocationUtil;

/** Expires snapshots, and deletes the files that only they named, except other writers' data outside the table's location. */
final class SnapshotExpiry implements TableUpkeep.Task {
    private static final int MAX_BATCH = 2_000;
    private static final long MAX_WAIT_NANOS = HOURS.toNanos(1);

    private final MaintainedTable table;
    private final Clock clock;
    private final MetadataFileSweep metadataFiles;
    private long dueNanos;

    // The table's last update by the catalog's clock, and when this broker first saw it.
    private long updatedMs;
    private long seenNanos;

    SnapshotExpiry(MaintainedTable table, Clock clock) {
        this.table = table;
        this.clock = clock;
        this.metadataFiles = new MetadataFileSweep(table);
        this.dueNanos = clock.nanoTime();
    }

    @Override
    public boolean run(TableVersion version) throws IOException {
        long nowMs = nowMs(version.metadata());
        int count = SnapshotRetention.expired(version.metadata(), nowMs).size();
        // A batch reads the manifests of all snapshots, so it waits until it removes a third of them.
        if (count == 0 || (3 * count < version.snapshotCount() && clock.nanoTime() - dueNanos < 0)) {
            return false;
        }
        TableMetadata before =
                table.commit(newest -> newest.expire(SnapshotRetention.expired(newest.metadata(), nowMs).stream()
                        .limit(MAX_BATCH)
                        .toList()));
        // A catalog may keep snapshots despite its answer.
        TableVersion after = table.load();
        if (after.metadata().uuid().equals(before.uuid())) {
            deleteFiles(before, after.table());
            metadataFiles.run(after);
        }
        boolean more =
                count > MAX_BATCH && after.snapshotCount() < before.snapshots().size();
        dueNanos = clock.nanoTime() + (more ? 0 : MAX_WAIT_NANOS);
        return more;
    }

    /** The earlier of the cluster's time and the catalog's, so that neither clock alone can expire a snapshot early. */
    private long nowMs(TableMetadata metadata) {
        if (metadata.lastUpdatedMillis() != updatedMs) {
            updatedMs = metadata.lastUpdatedMillis();
            seenNanos = clock.nanoTime();
        }
        return Math.min(clock.millis(), updatedMs + NANOSECONDS.toMillis(clock.nanoTime() - seenNanos));
    }

    private void deleteFiles(TableMetadata before, Table after) throws IOException {
        String root = ReachableFiles.path(LocationUtil.stripTrailingSlash(after.location())) + "/";
        ReachableFiles reachable = ReachableFiles.byPath(after);
        FileIO io = after.io();
        OwnFiles own = OwnFiles.of(after);
        // Another writer's file elsewhere may only be lent to the table, as by add_files.
        Predicate<String> belongs = file ->
                (ReachableFiles.path(file).startsWith(root) && !file.contains("/../")) || own.contains(io, file);
        for (Snapshot snapshot : before.snapshots()) {
            reachable.add(snapshot, file -> table.deleteIf(io, file, belongs), manifest -> table.delete(io, manifest));
        }
    }
}
