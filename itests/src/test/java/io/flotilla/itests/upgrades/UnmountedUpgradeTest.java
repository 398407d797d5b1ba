package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of format version 8 is upgraded while its share is unmounted. The old release has saved all but records in the mount point. */
@Tag("ci")
final class UnmountedUpgradeTest {
    @Test
    void onlyTheStoreWithTheRecordsIsClaimed() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("unmounted-upgrade"))) {
            Path data = cluster.data(1);
            Path aside = TestDirectory.empty("unmounted-upgrade-share");
            FixtureTest.unzip(8, data);
            FixtureTest.unzip(8, aside);
            Map<String, String> properties = FeatureFixture.properties(data);
            Path store = data.resolve("bucket");
            for (Path records : objects(store, ".records")) {
                Files.delete(records);
            }
            cluster.startBroker(1, Release.PRESENT, properties);
            cluster.awaitReady();
            Cli cli = new Cli(cluster.bootstrap(), "");

            Await.untilAsserted(
                    () -> assertThat(cli.run("cluster health --json").output())
                            .contains("store_unreachable", "declare-lost"));
            assertThat(objects(store, "-mark")).isEmpty();
            assertThat(objects(store, ".records")).isEmpty();

            Files.move(store, aside.resolve("mount-point"));
            Files.move(aside.resolve("bucket"), store);
            Await.untilAsserted(() -> BackupFixture.assertMarkStored(data));
            new BackupFixture(cluster.bootstrap()).assertWhole();
        }
    }

    private static List<Path> objects(Path store, String part) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .toList();
        }
    }
}
