package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store loses everything under an idle cluster, whose next routine audit is far away. */
@Tag("ci")
final class EmptiedStoreTest {
    @Test
    void aClusterWithoutTopicsTakesAnotherStore(@TempDir Path store, @TempDir Path trash) throws Exception {
        try (SavedClusters clusters = new SavedClusters(store)) {
            Cli fresh = clusters.start(1, Map.of());
            Backup.await(fresh);
            Files.move(prefixIn(store), trash.resolve("wrong"));
            fresh.out("cluster config set log.retention.ms=-1");
            Await.untilAsserted(() -> assertThat(store).isNotEmptyDirectory());
        }
    }

    @Test
    void aStoreThatWasDeclaredLostIsAwayWhenItReturns(@TempDir Path store, @TempDir Path trash) throws Exception {
        try (SavedClusters clusters = new SavedClusters(store)) {
            Cli cli = clusters.start(3, Map.of());
            cli.out("topic create copied -p 1");
            Backup.await(cli);
            Path prefix = prefixIn(store);
            Files.move(prefix, trash.resolve("first"));
            cli.out("backup declare-lost --yes");
            cli.out("produce copied");
            Backup.await(cli);

            Files.move(prefix, trash.resolve("second"));
            Files.move(trash.resolve("first"), prefix);
            assertThat(cli.failure("backup declare-lost")).contains("nothing was changed");

            Files.move(prefix, trash.resolve("first"));
            Files.move(trash.resolve("second"), prefix);
            assertThat(cli.failure("backup declare-lost")).contains("not lost");
        }
    }

    @Test
    void aClusterWithADeletionToUndoTakesNoOtherStore(@TempDir Path store, @TempDir Path trash) throws Exception {
        try (SavedClusters clusters = new SavedClusters(store)) {
            Cli cli = clusters.start(1, Map.of());
            cli.out("topic create copied -p 1");
            cli.out("produce copied");
            Backup.await(cli);
            cli.out("topic delete copied");
            Files.move(prefixIn(store), trash.resolve("share"));

            cli.out("cluster config set log.retention.ms=-1");

            Await.untilAsserted(
                    () -> assertThat(cli.run("backup status").output()).containsPattern("settings: [2-9] s behind"));
            assertThat(cli.failure("backup declare-lost")).contains("nothing was changed");
        }
    }

    private static Path prefixIn(Path store) throws IOException {
        try (Stream<Path> prefixes = Files.list(store)) {
            return prefixes.findFirst().orElseThrow();
        }
    }

    @Test
    void theStoreIsAwayUntilItIsDeclaredLost(@TempDir Path store, @TempDir Path trash) throws Exception {
        try (SavedClusters clusters = new SavedClusters(store)) {
            Cli old = clusters.start(1, Map.of());
            old.out("topic create copied -p 3");
            old.out("topic create tiered -p 3 -c remote.storage.enable=true");
            old.out("produce copied");
            old.out("produce tiered");
            old.out("group seek app --create consumer --topic copied --partition 0 --to-offset 0");
            Backup.await(old);
            assertThat(old.out("cluster health --json")).doesNotContain("lost");
            assertThat(old.failure("backup declare-lost --yes")).contains("not lost");

            Files.move(prefixIn(store), trash.resolve("expired"));
            Await.untilAsserted(
                    () -> assertThat(old.run("cluster health --json").output())
                            .contains("store_unreachable", "declare-lost"));
            assertThat(old.failure("backup declare-lost")).contains("nothing was changed");
            assertThat(store).isEmptyDirectory();
            old.out("backup declare-lost --yes");
            Backup.await(old);
            assertThat(old.out("backup verify")).contains("intact");
            assertThat(old.out("cluster health --json")).contains("store_lost_objects");
            clusters.destroy(old);

            Cli fresh = clusters.start(1, Map.of());
            fresh.out("cluster restore --yes");
            assertThat(fresh.out("consume copied --from-beginning --until-end")).hasLineCount(3);
            assertThat(fresh.out("consume tiered --from-beginning --until-end")).hasLineCount(3);
            assertThat(fresh.out("group list")).contains("app");
        }
    }
}
