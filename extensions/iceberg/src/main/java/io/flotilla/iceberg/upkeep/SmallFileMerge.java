package io.flotilla.iceberg.upkeep;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.flotilla.broker.memory.Lease;
import io.flotilla.iceberg.catalog.TableVersion;
import io.flotilla.iceberg.rows.FileMerger;
import io.flotilla.iceberg.rows.OwnFiles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.PartitionMap;

/** Replaces Flotilla's small data files with larger ones. After a failed commit it deletes nothing, since the commit may yet succeed. */
final class SmallFileMerge implements TableUpkeep.Task {
    /** After this time, a run starts no further merge, so that other tables get a turn. */
    private static final long MAX_RUN_NANOS = SECONDS.toNanos(15);

    /** Older files are not committed; see {@link OrphanSweep}. */
    private static final long MAX_FILE_AGE_NANOS = HOURS.toNanos(1);

    /** Bounds a plan's memory. Iceberg lists the newest files first. */
    private static final int MAX_CANDIDATES = 10_000;

    private static final long MIN_MEMORY_BYTES = 16 << 20;
    private static final long MAX_MEMORY_BYTES = 256 << 20;
    private static final long READ_BYTES = 8 << 20;

    private final MaintainedTable table;
    private final TableUpkeep.Context context;

    /** The locations of live files that proved to be another writer's, or as large as the memory allows. */
    private Set<String> excluded = new HashSet<>();

    /** The id of the last snapshot that had nothing to merge. */
    private long settledSnapshot = -1;

    SmallFileMerge(MaintainedTable table, TableUpkeep.Context context) {
        this.table = table;
        this.context = context;
    }

    @Override
    public boolean run(TableVersion version) throws IOException {
        long snapshot = version.table().currentSnapshot().snapshotId();
        Deque<List<DataFile>> merges = snapshot == settledSnapshot ? new ArrayDeque<>() : plan(version);
        if (merges.isEmpty()) {
            settledSnapshot = snapshot;
        }
        long startNanos = context.clock().nanoTime();
        List<DataFile> removed = new ArrayList<>();
        List<DataFile> added = new ArrayList<>();
        RuntimeException failure = null;
        while (!merges.isEmpty() && context.clock().nanoTime() - startNanos < MAX_RUN_NANOS) {
            table.checkRunning();
            List<DataFile> sources = merges.remove();
            try {
                if (!excludeForeign(version.table(), sources)) {
                    added.addAll(merge(version.table(), sources));
                    removed.addAll(sources);
                }
            } catch (RuntimeException e) {
                // One unreadable file must not hold up the other partitions.
                failure = e;
            }
        }
        if (!added.isEmpty()) {
            table.commit(newest -> {
                if (context.clock().nanoTime() - startNanos > MAX_FILE_AGE_NANOS) {
                    throw new IllegalStateException("A merge took over an hour; check the store");
                }
                return newest.replace(snapshot, removed, added);
            });
        }
        if (failure != null) {
            throw failure;
        }
        return !merges.isEmpty();
    }

    private Deque<List<DataFile>> plan(TableVersion version) throws IOException {
        OwnFiles own = OwnFiles.of(version.table());
        long smallBytes = MergePolicy.smallBytes(version.metadata());
        PartitionMap<List<DataFile>> partitions =
                PartitionMap.create(version.table().specs());
        Set<String> stillExcluded = new HashSet<>();
        int candidates = 0;
        try (CloseableIterable<FileScanTask> tasks = version.files()) {
            for (FileScanTask task : tasks) {
                DataFile file = task.file();
                if (excluded.contains(file.location())) {
                    stillExcluded.add(file.location());
                } else if (file.fileSizeInBytes() < smallBytes
                        && task.deletes().isEmpty()
                        && own.mayContain(file.location())
                        && ++candidates <= MAX_CANDIDATES) {
                    partitions
                            .computeIfAbsent(file.specId(), file.partition(), ArrayList::new)
                            .add(file);
                }
            }
        }
        excluded = stillExcluded;
        Deque<List<DataFile>> merges = new ArrayDeque<>();
        partitions.values().forEach(small -> merges.addAll(MergePolicy.merges(small)));
        return merges;
    }

    /** Returns whether it found another writer's file. */
    private boolean excludeForeign(Table loaded, List<DataFile> sources) {
        OwnFiles own = OwnFiles.of(loaded);
        return excluded.addAll(sources.stream()
                .map(DataFile::location)
                .filter(location -> !own.contains(loaded.io(), location))
                .toList());
    }

    private List<DataFile> merge(Table loaded, List<DataFile> sources) {
        long share = context.memory().limitBytes() / context.memoryShares();
        long bytes = Math.max(MIN_MEMORY_BYTES, Math.min(MAX_MEMORY_BYTES, share));
        // In the order of their commits, the rows' offsets and timestamps compress and filter best.
        List<DataFile> ordered = sources.stream()
                .sorted(Comparator.comparing(DataFile::dataSequenceNumber))
                .toList();
        Lease memory = context.memory().lease(bytes);
        try (memory) {
            List<DataFile> merged = FileMerger.merge(loaded, ordered, bytes - READ_BYTES);
            if (rows(merged) != rows(sources)) {
                throw new IllegalStateException(
                        "The files beside " + sources.get(0).location() + " hold " + rows(merged)
                                + " rows, but the table's manifests count " + rows(sources)
                                + ". Run flotilla topic verify-table");
            }
            // Very large rows end a file while it is small. Merging it again would gain nothing.
            merged.subList(0, merged.size() - 1).forEach(full -> excluded.add(full.location()));
            return merged;
        }
    }

    private static long rows(List<DataFile> files) {
        return files.stream().mapToLong(DataFile::recordCount).sum();
    }
}
