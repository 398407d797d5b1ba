package io.flotilla.iceberg.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.iceberg.commit.Tables;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.wire.message.ExportTableResponse.File;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTransaction;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.util.JsonUtil;
import org.apache.iceberg.util.ThreadPools;

/** A loaded table that nothing refreshes, so a commit builds on exactly the snapshot whose progress was read. */
record TableVersion(String name, Table table, Progress progress, MetadataLimiter limiter) implements Tables.Version {
    /** The JSON of one snapshot, without its offsets. */
    private static final long SNAPSHOT_BYTES = 1_000;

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
        BaseTransaction draft = (BaseTransaction) table.newTransaction();
        AppendFiles append = draft.newAppend();
        files.forEach(file -> append.appendFile(parse(file)));
        StoredProgress.summary(next).forEach(append::set);
        writeManifests(append);
        TableMetadata appended = draft.currentMetadata();
        TableMetadata updated = TableMetadata.buildFrom(appended)
                .setProperties(StoredProgress.properties(next, appended.lastSequenceNumber()))
                .build();
        return limiter.call(name, () -> commit(draft, updated));
    }

    private static boolean commit(BaseTransaction draft, TableMetadata updated) {
        try {
            // Not commitTransaction(): after a conflict it would append the files to whatever the table has become.
            draft.underlyingOps().commit(draft.startMetadata(), updated);
            return true;
        } catch (CommitFailedException e) {
            return false;
        }
    }

    /** Avoids Iceberg's shared pool, which would hold up the JVM's exit for two minutes while the store hangs. */
    private static void writeManifests(AppendFiles append) {
        ExecutorService thread = ThreadPools.newFixedThreadPool("flotilla-iceberg-manifests", 1);
        try {
            append.scanManifestsWith(thread).writeManifestsWith(thread, 1).commit();
        } finally {
            thread.shutdownNow();
        }
    }

    private DataFile parse(File file) {
        return JsonUtil.parse(
                new String(file.json(), UTF_8), json -> (DataFile) ContentFileParser.fromJson(json, table.specs()));
    }
}
