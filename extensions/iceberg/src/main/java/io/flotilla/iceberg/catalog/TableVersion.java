package io.flotilla.iceberg.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.env.Clock;
import io.flotilla.iceberg.commit.Tables;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.wire.message.ExportTableResponse.File;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.apache.iceberg.util.JsonUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A loaded table that nothing refreshes, so a commit builds on exactly the snapshot whose progress was read. */
public final class TableVersion implements Tables.Version {
    private static final Logger LOG = LoggerFactory.getLogger(TableVersion.class);

    /** The JSON of one snapshot, without its offsets. */
    private static final long SNAPSHOT_BYTES = 1_000;

    /** How far Iceberg's library lets a snapshot's time lie after the next one's. */
    private static final long MAX_AHEAD_MS = 60_000;

    /** Iceberg's shared pool would hold up the JVM's exit for two minutes while the store hangs. */
    private static final ExecutorService CALLING_THREAD = MoreExecutors.newDirectExecutorService();

    private final String name;
    private final Table table;
    private final TableOperations operations;
    private final Progress progress;
    private final MetadataLimiter limiter;
    private final Clock clock;

    TableVersion(String name, Table table, Progress progress, MetadataLimiter limiter, Clock clock) {
        this.name = name;
        this.table = table;
        this.operations = ((HasTableOperations) table).operations();
        this.progress = progress;
        this.limiter = limiter;
        this.clock = clock;
    }

    /** Only for reading, and for writing data files. */
    public Table table() {
        return table;
    }

    public TableMetadata metadata() {
        return operations.current();
    }

    /** The current snapshot's data files, each with its delete files. */
    public CloseableIterable<FileScanTask> files() {
        return table.newScan().planWith(CALLING_THREAD).planFiles();
    }

    @Override
    public Progress progress() {
        return progress;
    }

    @Override
    public UUID tableId() {
        return table.uuid();
    }

    @Override
    public long metadataBytes() {
        return metadataBytes(table);
    }

    static long metadataBytes(Table table) {
        return snapshotCount(table)
                * (SNAPSHOT_BYTES
                        + table.properties()
                                .getOrDefault(StoredProgress.OFFSETS, "")
                                .length());
    }

    @Override
    public int snapshotCount() {
        return snapshotCount(table);
    }

    private static int snapshotCount(Table table) {
        return ((HasTableOperations) table).operations().current().snapshots().size();
    }

    @Override
    public boolean append(List<File> files, Progress next) {
        return addSnapshot(next, draft -> {
            AppendFiles append = draft.newAppend();
            files.forEach(file -> append.appendFile(parse(file)));
            return append;
        });
    }

    /**
     * Replaces data files with others that hold the same rows, on the terms of {@link #append}. Throws if a file or any of its rows may have
     * been deleted since the snapshot that they were read from.
     */
    public boolean replace(long readSnapshotId, List<DataFile> removed, List<DataFile> added) {
        return addSnapshot(progress, draft -> {
            RewriteFiles rewrite = draft.newRewrite().validateFromSnapshot(readSnapshotId);
            removed.forEach(rewrite::deleteFile);
            added.forEach(rewrite::addFile);
            return rewrite;
        });
    }

    /** Removes snapshots, and deletes no file. Returns false if a branch or tag has moved, perhaps to one of them. */
    public boolean expire(List<Long> snapshotIds) {
        // Iceberg's client makes a commit depend only on the refs that it sets, so set each to its present value.
        TableMetadata.Builder withoutRefs = TableMetadata.buildFrom(metadata());
        metadata().refs().keySet().forEach(withoutRefs::removeRef);
        TableMetadata.Builder updated =
                TableMetadata.buildFrom(withoutRefs.discardChanges().build());
        metadata().refs().forEach(updated::setRef);
        String expectedBase = metadata().metadataFileLocation();
        if (!commit(updated.removeSnapshots(new HashSet<>(snapshotIds)).build())) {
            return false;
        }
        List<String> bases = metadata().previousFiles().stream()
                .map(TableMetadata.MetadataLogEntry::file)
                .dropWhile(file -> !file.equals(expectedBase))
                .toList();
        if (bases.size() > 1) {
            warnOfLostRefs(bases.getLast(), snapshotIds);
        }
        return true;
    }

    /** A commit cannot require that the table has no new ref, and the catalog drops a ref with its snapshot. */
    private void warnOfLostRefs(String baseLocation, List<Long> expiredIds) {
        try {
            TableMetadata base = limiter.call(name, () -> TableMetadataParser.read(table.io(), baseLocation));
            base.refs().forEach((refName, ref) -> {
                if (expiredIds.contains(ref.snapshotId())) {
                    LOG.warn(
                            "Table {} has lost the new tag or branch {}, because its snapshot {} was expiring",
                            name,
                            refName,
                            ref.snapshotId());
                }
            });
        } catch (RuntimeException e) {
            // The store's message may quote a secret.
            LOG.warn(
                    "Table {} changed while snapshots expired, and {} is unreadable. Check its new tags and branches",
                    name,
                    baseLocation);
        }
    }

    private boolean addSnapshot(Progress next, Function<Table, SnapshotUpdate<?>> change) {
        DraftOperations draft = new DraftOperations(operations);
        SnapshotUpdate<?> update = change.apply(new BaseTable(draft, name));
        StoredProgress.summary(next).forEach(update::set);
        update.scanManifestsWith(CALLING_THREAD);
        update.writeManifestsWith(CALLING_THREAD, 1);
        update.commit();
        requireNotAhead(draft.current().currentSnapshot());
        return commit(TableMetadata.buildFrom(draft.current())
                .setProperties(StoredProgress.properties(next, draft.current().lastSequenceNumber()))
                .build());
    }

    /** The library stamps a snapshot by the system clock. One from the future would block all commits until that time has come. */
    private void requireNotAhead(Snapshot snapshot) {
        if (snapshot.timestampMillis() - clock.millis() > MAX_AHEAD_MS) {
            throw new IllegalStateException("The clock of the committing broker is over a minute ahead; correct it");
        }
    }

    private boolean commit(TableMetadata updated) {
        return limiter.call(name, () -> {
            try {
                operations.commit(metadata(), updated);
                return true;
            } catch (CommitFailedException e) {
                return false;
            }
        });
    }

    private DataFile parse(File file) {
        return JsonUtil.parse(
                new String(file.json(), UTF_8), json -> (DataFile) ContentFileParser.fromJson(json, table.specs()));
    }
}
