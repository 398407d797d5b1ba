package io.flotilla.iceberg.upkeep;

import static io.flotilla.iceberg.upkeep.UpkeepFixture.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.iceberg.commit.CommitLock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.PartitionSpec;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class TableUpkeepTest {
    @AutoClose
    private final UpkeepFixture lake = new UpkeepFixture();

    TableUpkeepTest() throws IOException {}

    @Test
    void leavesOneSnapshotWithTheSameRowsAndOnlyItsFiles() {
        lake.export(6);
        var rows = lake.rows(lake.snapshot());
        lake.settle();
        assertThat(lake.rows(lake.snapshot())).isEqualTo(rows);
        assertThat(lake.table().snapshots()).hasSize(1);
        assertThat(lake.stored("data")).hasSize(1);
        assertThat(lake.stored("metadata"))
                .hasSize(1
                        + lake.table()
                                .currentSnapshot()
                                .allManifests(lake.store)
                                .size());
        lake.export(1);
        assertThat(lake.offsets()).isEqualTo(range(0, 14));
    }

    @Test
    void runsOnlyWhereItIsWanted() {
        lake.settle(); // a missing table is no problem
        lake.export(5);
        lake.table().updateProperties().remove("flotilla.upkeep").commit();
        assertIdle(lake.newUpkeep(UpkeepFixture.TOPIC, "auto"));
        lake.set("flotilla.upkeep", "true");
        assertIdle(lake.newUpkeep(UpkeepFixture.TOPIC, "off"));
        assertIdle(lake.newUpkeep(new UUID(2, 2), "on"));

        lake.upkeep = lake.newUpkeep(UpkeepFixture.TOPIC, "auto");
        lake.set("gc.enabled", "false");
        lake.step();
        lake.step();
        assertThat(lake.upkeep.problem()).contains("gc.enabled=false");
        assertThat(lake.files()).hasSize(5);
        lake.set("gc.enabled", "true");
        lake.settle();
        assertThat(lake.files()).hasSize(1);
    }

    private void assertIdle(TableUpkeep upkeep) {
        lake.upkeep = upkeep;
        lake.settle();
        assertThat(lake.table().snapshots()).hasSize(5);
    }

    @Test
    void aSlowMergeIsReportedAndDiscardedWhileCommitsContinue() {
        lake.export(5);
        List<String> problems = new ArrayList<>();
        ListedStore.AFTER_DATA_FILE.set(() -> {
            lake.pass(Duration.ofHours(2));
            lake.export(1);
            problems.add(lake.upkeep.problem());
        });
        lake.step();
        assertThat(problems.get(0)).contains("over an hour");
        assertThat(lake.files()).hasSize(6);
    }

    @Test
    void aHangingCommitDelaysTheOtherOnlyBriefly() {
        CommitLock lock = new CommitLock(1);
        lock.call(() -> assertThat(CompletableFuture.supplyAsync(() -> lock.call(() -> true)))
                .succeedsWithin(Duration.ofSeconds(30)));
    }

    @Test
    void aCorruptFileIsReportedWhileSnapshotsExpire() {
        lake.export(5);
        String corrupt = lake.files().get(3).location();
        lake.store.addFile(corrupt, new byte[lake.bytes(corrupt).length]);
        lake.step();
        lake.pass(Duration.ofDays(2));
        lake.step();
        assertThat(lake.upkeep.problem()).contains(corrupt);
        assertThat(lake.table().snapshots()).hasSize(1);
        assertThat(lake.stored("data")).hasSize(5);
        assertThat(lake.memory.usedBytes()).isZero();
    }

    @Test
    void copiesAndFilesGrowWithTheLogarithmOfTheRows() {
        Random random = new Random(1);
        List<DataFile> files = new ArrayList<>();
        long exported = 0;
        long copied = 0;
        for (int commit = 0; commit < 5_000; commit++) {
            long rows = 1L + random.nextInt(100);
            exported += rows;
            files.add(file(rows));
            for (List<DataFile> sources : MergePolicy.merges(files)) {
                long merged = sources.stream().mapToLong(DataFile::recordCount).sum();
                copied += merged;
                files.removeAll(sources);
                files.add(file(merged));
            }
            assertThat(files).hasSizeLessThan(40);
        }
        assertThat(copied).isLessThan(5 * exported);
    }

    private static DataFile file(long rows) {
        return DataFiles.builder(PartitionSpec.unpartitioned())
                .withPath("a.parquet")
                .withFileSizeInBytes(rows)
                .withRecordCount(rows)
                .build();
    }
}
