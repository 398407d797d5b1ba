package io.flotilla.iceberg.upkeep;

import static io.flotilla.iceberg.upkeep.UpkeepFixture.range;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.flotilla.iceberg.catalog.TableVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.DeleteFiles;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("ci")
final class SnapshotExpiryTest {
    @AutoClose
    private final UpkeepFixture lake = new UpkeepFixture();

    SnapshotExpiryTest() throws IOException {}

    @Test
    void tagsBranchesAndStagedSnapshotsStayReadable() {
        lake.export(1);
        long tagged = lake.snapshot();
        lake.export(1);
        long inBranch = lake.snapshot();
        lake.export(1);
        lake.table()
                .manageSnapshots()
                .createTag("audit", tagged)
                .setMaxRefAgeMs("audit", 1)
                .createBranch("trial")
                .setMinSnapshotsToKeep("trial", 2)
                .commit();
        lake.table().newAppend().stageOnly().commit();
        lake.export(3);
        lake.settle();
        assertThat(lake.table().snapshots()).hasSize(5);
        assertThat(lake.offsets(lake.table().snapshot("audit").snapshotId())).isEqualTo(range(0, 2));
        assertThat(lake.offsets(inBranch)).isEqualTo(range(0, 4));
        assertThat(lake.offsets(lake.table().snapshot("trial").snapshotId())).isEqualTo(range(0, 6));
    }

    @Test
    void deletesAnotherWritersFilesOnlyUnderTheTablesLocationAndAfterTheirLastSnapshot() {
        lake.export(1);
        String root = lake.table().location();
        DataFile erased = foreign(root + "/data/a/part.parquet");
        DataFile namesake = foreign(root + "/data/b/part.parquet");
        DataFile tagged = foreign(root + "/data/tagged.parquet");
        List<DataFile> outside = List.of(foreign(root + "2/data/x.parquet"), foreign(root + "/../other/y.parquet"));
        DeleteFile deletes = FileMetadata.deleteFileBuilder(lake.table().spec())
                .ofPositionDeletes()
                .withPartition(erased.partition())
                .withPath(foreign(root + "/data/deletes.parquet").location())
                .withFileSizeInBytes(50)
                .withRecordCount(1)
                .build();
        lake.table().newAppend().appendFile(tagged).appendFile(namesake).commit();
        lake.export(1);
        lake.table().manageSnapshots().createTag("audit", lake.snapshot()).commit();
        RowDelta added = lake.table().newRowDelta().addRows(erased).addDeletes(deletes);
        outside.forEach(added::addRows);
        added.commit();
        lake.settle();
        assertThat(lake.stored("data")).contains(erased.location(), deletes.location());

        lake.table().newRewrite().deleteFile(deletes).commit();
        DeleteFiles removed = lake.table().newDelete().deleteFile(erased).deleteFile(tagged);
        outside.forEach(removed::deleteFile);
        removed.commit();
        lake.export(1);
        lake.set("gc.enabled", "false");
        lake.pass(Duration.ofDays(2));
        lake.step();
        assertThat(lake.stored("data")).contains(erased.location());
        lake.set("gc.enabled", "true");
        lake.settle();
        assertThat(lake.stored("data"))
                .contains(namesake.location(), tagged.location())
                .doesNotContain(erased.location(), deletes.location());
        assertThat(outside).allMatch(file -> lake.store.fileExists(file.location()));

        lake.table().manageSnapshots().removeTag("audit").commit();
        lake.settle();
        assertThat(lake.stored("data")).contains(namesake.location()).doesNotContain(tagged.location());
    }

    @Test
    void deletesItsOwnFilesInWritePathsOutsideTheTablesLocation() {
        lake.export(1);
        String elsewhere = lake.table().location() + "-elsewhere/";
        lake.set("write.data.path", elsewhere + "data");
        lake.set("write.metadata.path", elsewhere + "metadata");
        lake.set("history.expire.max-snapshot-age-ms", "1");
        DataFile erased = lake.write(100);
        lake.table().newAppend().appendFile(erased).commit();
        lake.export(1);
        List<String> files =
                List.of(erased.location(), lake.table().currentSnapshot().manifestListLocation());
        assertThat(files).allMatch(file -> file.startsWith(elsewhere) && lake.store.fileExists(file));

        lake.table().newDelete().deleteFile(erased).commit();
        lake.export(1);
        // Too short for the sweep of orphan files.
        for (int i = 0; i < 3; i++) {
            lake.pass(Duration.ofHours(2));
            lake.step();
        }

        assertThat(files).noneMatch(lake.store::fileExists);
        assertThat(lake.offsets()).isEqualTo(range(0, 6));
    }

    private DataFile foreign(String location) {
        return lake.move(lake.write(100), location);
    }

    @Test
    void theExportSurvivesARollbackToAnotherWritersSnapshot() {
        lake.export(2);
        lake.table().newAppend().commit();
        long foreign = lake.snapshot();
        lake.table().manageSnapshots().createTag("audit", foreign).commit();
        lake.export(3);
        lake.settle();
        long undone = lake.snapshot();
        lake.table().manageSnapshots().setCurrentSnapshot(foreign).commit();
        lake.settle();
        assertThat(lake.offsets(undone)).isEqualTo(range(0, 10));
        lake.export(1);
        lake.settle();
        assertThat(lake.offsets()).isEqualTo(range(0, 6));
        assertThat(lake.stored("data")).hasSize(3);
    }

    @Test
    void aRollbackDuringTheCommitKeepsItsSnapshot() {
        lake.export(1);
        long first = lake.snapshot();
        lake.export(2);
        lake.server.interceptNextCommit(expiry -> {
            lake.table().manageSnapshots().rollbackTo(first).commit();
            return expiry.get();
        });
        lake.settle();
        assertThat(lake.offsets()).isEqualTo(range(0, 2));
    }

    @Test
    void aTagThatIsLostDuringTheCommitIsReported() {
        lake.export(1);
        long first = lake.snapshot();
        lake.export(2);
        lake.server.interceptNextCommit(expiry -> {
            lake.table()
                    .manageSnapshots()
                    .createTag("late", first)
                    .createTag("kept", lake.snapshot())
                    .commit();
            return expiry.get();
        });
        Logger logger = (Logger) LoggerFactory.getLogger(TableVersion.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            lake.settle();
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }
        assertThat(lake.table().refs()).containsOnlyKeys("main", "kept");
        assertThat(log.list).singleElement().asString().contains("tag or branch late", "snapshot " + first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitWithoutEffectDeletesNoFile(boolean acknowledged) {
        lake.export(3);
        List<String> files = lake.stored("");
        lake.step();
        lake.pass(Duration.ofDays(2));
        lake.server.interceptNextCommit(expiry -> {
            if (acknowledged) {
                return LoadTableResponse.builder().withTableMetadata(metadata()).build();
            }
            throw new IllegalStateException("timed out");
        });
        lake.step();
        assertThat(lake.stored("")).hasSameElementsAs(files);
    }

    @Test
    void aWrongClockExpiresNothingEarly() {
        lake.export(3);
        lake.clockErrorMs = DAYS.toMillis(400);
        lake.step();
        assertThat(lake.table().snapshots()).hasSize(3);
    }

    @Test
    void theTablesOwnRetentionHolds() {
        lake.export(3);
        lake.set("history.expire.max-snapshot-age-ms", "" + DAYS.toMillis(7));
        lake.set("history.expire.min-snapshots-to-keep", "2");
        lake.settle();
        assertThat(lake.table().snapshots()).hasSize(3);
        lake.settle();
        assertThat(lake.table().snapshots()).hasSize(2);
    }

    @Test
    void deletesOnlyThisTablesMetadataFilesFromBeforeItsLog() {
        lake.export(2);
        String json = TableMetadataParser.toJson(metadata());
        String directory = lake.table().location() + "/metadata/";
        lake.store.addFile(directory + "old.metadata.json", json.getBytes(UTF_8));
        lake.store.addFile(
                directory + "other.metadata.json",
                json.replace(metadata().uuid(), new UUID(3, 3).toString()).getBytes(UTF_8));
        // The catalog's own writes are not listed.
        String logged = metadata().metadataFileLocation();
        lake.store.addFile(logged, lake.bytes(logged));
        lake.store.addFile(directory + "next.metadata.json", json.getBytes(UTF_8));
        lake.settle();
        assertThat(lake.stored("metadata"))
                .filteredOn(file -> file.endsWith(".json"))
                .containsExactlyInAnyOrder(directory + "other.metadata.json", logged, directory + "next.metadata.json");
    }

    private TableMetadata metadata() {
        return ((HasTableOperations) lake.table()).operations().current();
    }
}
