package io.flotilla.iceberg.upkeep;

import static io.flotilla.iceberg.upkeep.UpkeepFixture.range;
import static java.util.concurrent.TimeUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.iceberg.rows.OwnFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
final class OrphanSweepTest {
    @AutoClose
    private final UpkeepFixture lake = new UpkeepFixture();

    OrphanSweepTest() throws IOException {}

    @Test
    void deletesOnlyWhatOurOwnFailuresLeft() {
        lake.export(1);
        lake.set("history.expire.min-snapshots-to-keep", "10");
        String tableId = lake.table().uuid().toString();
        lake.rename(lake.write(7), "00000-0-" + tableId + "-00001.parquet");
        lake.rename(
                lake.write(7), OwnFiles.of(tableId, "another cluster's topic").mark() + ".parquet");
        lake.rename(
                lake.write(7),
                OwnFiles.of("another table", UpkeepFixture.TOPIC.toString()).mark() + ".parquet");
        lake.rename(lake.write(7), tableId + "-m0.avro");
        List<String> kept = lake.stored("");
        lake.server.interceptNextCommit(commit -> {
            throw new IllegalStateException("timed out");
        });
        assertThatThrownBy(() -> lake.export(1)).hasMessageContaining("timed out");
        List<String> orphans =
                lake.stored("").stream().filter(file -> !kept.contains(file)).toList();
        assertThat(orphans)
                .as("a data file, a manifest and its list")
                .hasSize(3)
                .anyMatch(file -> file.matches(".*/[0-9a-f-]{36}-m0\\.avro"));

        lake.settle();
        assertThat(lake.stored("")).as("the commit can still succeed").containsAll(orphans);
        String pending = lake.write(7).location();
        lake.pass(Duration.ofHours(23));
        lake.export(1);
        lake.clockErrorMs = DAYS.toMillis(400);
        lake.settle();
        assertThat(lake.stored("")).containsAll(kept).contains(pending).doesNotContainAnyElementsOf(orphans);
        assertThat(lake.offsets()).isEqualTo(range(0, 4));
    }

    @Test
    void aMissingManifestCostsNoDataFile() {
        lake.export(1);
        String manifest =
                lake.table().currentSnapshot().allManifests(lake.store).get(0).path();
        lake.pass(Duration.ofDays(2));
        lake.export(1);
        lake.store.deleteFile(manifest);
        lake.step();
        lake.pass(Duration.ofDays(2));
        lake.step();
        assertThat(lake.upkeep.problem()).contains(manifest);
        assertThat(lake.stored("data")).hasSize(2);
    }
}
