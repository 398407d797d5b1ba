package io.flotilla.iceberg.commit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.iceberg.TableCluster;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.catalog.CatalogServer;
import io.flotilla.iceberg.catalog.SkewedClock;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.iceberg.rows.TableLayout;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import io.flotilla.wire.message.ExportTableResponse.Export;
import io.flotilla.wire.message.ExportTableResponse.File;
import io.flotilla.wire.message.ExportTableResponse.Range;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Committers, Iceberg's client and other writers against a catalog that commits atomically. */
@Tag("ci")
final class CommitRacesTest {
    private static final String TABLE = "lake.orders";

    @AutoClose
    private final CatalogServer server = new CatalogServer();

    private final SkewedClock clusterTime = new SkewedClock();

    @AutoClose
    private final CatalogClient client = new CatalogClient(server.clientProperties(), Long.MAX_VALUE, clusterTime);

    private final ManualClock clock = new ManualClock();
    private UUID topicId = new UUID(1, 1);
    private long maxMetadataBytes = Long.MAX_VALUE;
    private volatile long logEnd;
    private String code = "";
    private ClusterRestoreRecord restore;

    CommitRacesTest() throws IOException {
        commitUpTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeposedCommitterAddsNoRow(boolean afterUpkeep) throws IOException {
        server.interceptNextCommit(late -> {
            commitUpTo(250);
            if (afterUpkeep) {
                expireOurSnapshots();
            }
            return late.get();
        });
        commitUpTo(200);
        assertThat(rows()).isEqualTo(250);
        commitUpTo(300);
        assertThat(rows()).isEqualTo(300);
    }

    @Test
    void racingCommittersHaveOneWinner() throws IOException {
        // The commits merge manifests too.
        table().updateProperties()
                .set("commit.manifest.min-count-to-merge", "2")
                .commit();
        for (int race = 2; race < 6; race++) {
            logEnd = 100L * race;
            Stream.generate(this::committer)
                    .limit(3)
                    .map(committer ->
                            CompletableFuture.runAsync(() -> committer.step().join(), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(rows()).isEqualTo(logEnd);
        }
    }

    @Test
    void upkeepDuringACommitOnlyRepeatsIt() throws IOException {
        server.interceptNextCommit(commit -> {
            expireOurSnapshots();
            return commit.get();
        });
        commitUpTo(200);
        assertThat(rows()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTableTellsAnUnknownOutcome(boolean applied) throws IOException {
        server.interceptNextCommit(commit -> {
            throw new IllegalStateException("lost " + (applied ? commit.get() : "the request"));
        });
        Committer committer = commitUpTo(200);
        assertThat(rows()).isEqualTo(applied ? 200 : 100);
        committer.step().join();
        assertThat(rows()).isEqualTo(200);
    }

    @Test
    void aCommitterThatWasPausedForADayCommitsNoOldFile() throws IOException {
        server.interceptNextCommit(commit -> {
            clock.nowMs += 86_400_000;
            table().newAppend().commit();
            return commit.get();
        });
        commitUpTo(200);
        assertThat(rows()).isEqualTo(100);
    }

    @Test
    void aBrokerWhoseClockIsAheadAddsNoSnapshot() throws IOException {
        clusterTime.systemAheadMs = 86_400_000;
        Committer committer = commitUpTo(200);
        committer.step().join();
        assertThat(rows()).isEqualTo(100);
        assertThat(committer.status().problem()).contains("clock");

        clusterTime.systemAheadMs = 30_000;
        committer.step().join();
        assertThat(rows()).isEqualTo(200);
    }

    @Test
    void aRollbackIsExportedAgain() throws IOException {
        long first = table().currentSnapshot().snapshotId();
        commitUpTo(200);
        table().manageSnapshots().rollbackTo(first).commit();
        commitUpTo(300);
        assertThat(rows()).isEqualTo(300);
    }

    @Test
    void aRollbackToUnknownOffsetsStops() throws IOException {
        expireOurSnapshots();
        long foreign = table().currentSnapshot().snapshotId();
        commitUpTo(200);
        table().manageSnapshots().rollbackTo(foreign).commit();
        assertStops("rolled back");
    }

    @Test
    void missingProgressIsNotZero() throws IOException {
        expireOurSnapshots();
        table().updateProperties().remove("flotilla.offsets").commit();
        assertStops("flotilla.offsets was removed");
        table().updateProperties().set("flotilla.offsets", "1,,x").commit();
        assertStops("malformed");
    }

    @Test
    void anotherTopicDoesNotContinueTheTable() throws IOException {
        topicId = new UUID(2, 2);
        assertStops("another topic");
    }

    @ParameterizedTest
    @ValueSource(longs = {80, 100, 120})
    void aRestoredTopicContinuesWhereTheHistoriesPart(long restoredEnd) throws IOException {
        restoreAs(new UUID(2, 2), restoredEnd);
        String problem = problem();
        assertThat(problem)
                .contains("rehearsal", restoredEnd < 100 ? "from offset 80 to 99" : "not ahead")
                .doesNotContain("drop");
        assertThat(rows()).isEqualTo(100);

        code = TableCluster.continueCode(problem);
        commitUpTo(300);
        commitUpTo(400);
        assertThat(rows()).isEqualTo(400 + Math.max(0, 100 - restoredEnd));

        restoreAs(new UUID(3, 3), 400);
        assertThat(problem()).as("a later restore inherits the setting").contains("rehearsal");
    }

    @Test
    void aRunningSourceKeepsItsTable() throws IOException {
        restoreAs(new UUID(2, 2), 100);
        code = TableCluster.continueCode(problem());
        topicId = restore.sourceTopicId();
        commitUpTo(200);
        topicId = restore.topicId();
        assertThat(problem()).contains("rehearsal");
        assertThat(rows()).isEqualTo(200);
    }

    private void restoreAs(UUID newId, long end) {
        restore = new ClusterRestoreRecord(newId, topicId, 1, List.of(end), new UUID(0, 0), 0);
        topicId = newId;
    }

    @Test
    void aDroppedTablesCommitDoesNotReachItsSuccessor() throws IOException {
        server.interceptNextCommit(late -> {
            server.drop(TABLE);
            commitUpTo(100);
            return late.get();
        });
        commitUpTo(200);
        assertThat(rows()).isEqualTo(100);
    }

    @Test
    void tooManySnapshotsSlowTheCommitsUntilTheyExpire() throws IOException {
        maxMetadataBytes = 1_500;
        Committer committer = commitUpTo(200);
        logEnd = 300;
        assertThat(committer.step()).isCompletedWithValue(1_800_000L);
        assertThat(committer.status().problem()).contains("2 snapshots");
        assertThat(rows()).isEqualTo(300);

        expireOurSnapshots();
        assertThat(committer.step()).isCompletedWithValue(1_000L);
        assertThat(committer.status().problem()).isNull();
        assertThat(table().snapshots()).as("an idle round commits nothing").hasSize(1);
    }

    @Test
    void largeMetadataIsParsedByOneThreadAtATime() throws InterruptedException {
        try (CatalogClient limited = new CatalogClient(server.clientProperties(), 1_500, clusterTime)) {
            Tables.Version version = limited.open(target(), Progress.initial(topicId, 1));
            Thread loader = new Thread(() -> limited.load(TABLE));
            CompletableFuture<Boolean> waited = new CompletableFuture<>();
            server.interceptNextCommit(commit -> {
                loader.start();
                while (loader.isAlive() && loader.getState() != Thread.State.WAITING) {
                    Thread.onSpinWait();
                }
                waited.complete(loader.isAlive());
                return commit.get();
            });
            assertThat(version.append(List.of(), version.progress())).isTrue();
            loader.join();
            assertThat(waited).isCompletedWithValue(true);
        }
    }

    private String problem() {
        Committer committer = commitUpTo(300);
        committer.step().join();
        return committer.status().problem();
    }

    private void assertStops(String cause) throws IOException {
        assertThat(problem()).contains(cause, "iceberg.table");
        assertThat(rows()).isEqualTo(100);
    }

    private void expireOurSnapshots() {
        table().rewriteManifests().clusterBy(file -> 0).commit();
        table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
        assertThat(table().snapshots()).hasSize(1);
    }

    private Table table() {
        return server.table(TABLE);
    }

    private long rows() throws IOException {
        long rows = 0;
        try (var tasks = table().newScan().planFiles()) {
            for (FileScanTask task : tasks) {
                rows += task.file().recordCount();
            }
        }
        return rows;
    }

    /** Runs one round of a new committer. */
    private Committer commitUpTo(long end) {
        logEnd = end;
        Committer committer = committer();
        committer.step().join();
        return committer;
    }

    private Target target() {
        return new Target(topicId, "orders", TABLE, IcebergTopic.of(Map.of("iceberg.continue", code)));
    }

    private Committer committer() {
        return new Committer(
                target(),
                new OneLeader(),
                new Committer.Context(client, Runnable::run, clock, 1000, maxMetadataBytes, Throwable::toString));
    }

    /** Exports at once, to a file that exists only as metadata. */
    private final class OneLeader implements Brokers {
        @Override
        public Optional<ClusterRestoreRecord> restore() {
            return Optional.ofNullable(restore);
        }

        @Override
        public int partitions() {
            return 1;
        }

        @Override
        public OptionalInt leader(int partition) {
            return OptionalInt.of(1);
        }

        @Override
        public Collection<Integer> hosts() {
            return List.of();
        }

        @Override
        public CompletableFuture<ExportTableResponse> call(int broker, ExportTableRequest request) {
            long from = request.offsets().get(0);
            DataFile file = DataFiles.builder(TableLayout.spec())
                    .withPath(UUID.randomUUID() + ".parquet")
                    .withFileSizeInBytes(1)
                    .withRecordCount(logEnd - Math.max(0, from))
                    .build();
            List<File> files = List.of(
                    new File(ContentFileParser.toJson(file, TableLayout.spec()).getBytes(UTF_8)));
            Export export = new Export(
                    0, List.of(new Range(0, from, logEnd, 0, logEnd, 0, Progress.NO_EPOCH, -1)), files, null);
            return CompletableFuture.completedFuture(new ExportTableResponse((short) 0, null, false, List.of(export)));
        }
    }
}
