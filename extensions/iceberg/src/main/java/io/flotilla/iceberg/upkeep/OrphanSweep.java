package io.flotilla.iceberg.upkeep;

import static java.util.concurrent.TimeUnit.DAYS;

import io.flotilla.broker.env.Clock;
import io.flotilla.iceberg.catalog.TableVersion;
import io.flotilla.iceberg.rows.OwnFiles;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.util.LocationUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes, once a day, the marked files that no snapshot names. Failed exports, merges and commits leave them, and so do crashes.
 *
 * <p>A file must be a day older than the current snapshot, both by the store's clock. A commit that can still succeed has loaded that
 * snapshot or a later one, and has then checked that its files are at most hours old.
 */
final class OrphanSweep implements TableUpkeep.Task {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanSweep.class);

    private static final long MIN_AGE_MS = DAYS.toMillis(1);
    private static final long INTERVAL_NANOS = DAYS.toNanos(1);

    private final MaintainedTable table;
    private final Clock clock;
    private long dueNanos;

    OrphanSweep(MaintainedTable table, Clock clock) {
        this.table = table;
        this.clock = clock;
        this.dueNanos = clock.nanoTime();
    }

    @Override
    public boolean run(TableVersion version) throws IOException {
        Table loaded = version.table();
        if (clock.nanoTime() - dueNanos >= 0 && loaded.io() instanceof SupportsPrefixOperations store) {
            Iterator<FileInfo> current = store.listPrefix(
                            loaded.currentSnapshot().manifestListLocation())
                    .iterator();
            if (current.hasNext()) {
                sweep(loaded, store, current.next().createdAtMillis() - MIN_AGE_MS);
            }
            dueNanos = clock.nanoTime() + INTERVAL_NANOS;
        }
        return false;
    }

    private void sweep(Table loaded, SupportsPrefixOperations store, long cutoffMs) throws IOException {
        OwnFiles own = OwnFiles.of(loaded);
        ReachableFiles reachable = ReachableFiles.byName(loaded);
        int deleted = 0;
        for (String directory : directories(loaded)) {
            for (FileInfo file : store.listPrefix(directory)) {
                if (file.createdAtMillis() < cutoffMs
                        && own.hasMark(file.location())
                        && !reachable.contains(file.location())) {
                    table.delete(store, file.location());
                    deleted++;
                }
            }
        }
        if (deleted > 0) {
            LOG.info("Deleted {} orphan files of table {}", deleted, table.name());
        }
    }

    private static List<String> directories(Table loaded) {
        Map<String, String> properties = loaded.properties();
        String root = LocationUtil.stripTrailingSlash(loaded.location());
        return Stream.of(
                        properties.getOrDefault(TableProperties.WRITE_DATA_LOCATION, root + "/data"),
                        properties.getOrDefault(TableProperties.WRITE_METADATA_LOCATION, root + "/metadata"))
                .map(directory -> LocationUtil.stripTrailingSlash(directory) + "/")
                .toList();
    }
}
