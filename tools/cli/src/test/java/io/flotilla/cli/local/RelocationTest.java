package io.flotilla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.options.CommandConfig;
import io.flotilla.log.meta.MetaProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A local cluster's files after its folder was moved or copied. Folders of earlier releases do not remember their location. */
class RelocationTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMovedSecuredClusterNamesItsNewFolder(boolean remembers) throws IOException {
        Path old = used(true, remembers, Map.of());
        Files.copy(old.resolve("admin.properties"), old.resolve("alice.properties"));
        Path moved = Files.move(old, root.resolve("it's $new"));

        Relocation.follow(moved);

        assertThat(properties(moved))
                .containsEntry("log.dirs", moved + "/broker-1/data")
                .containsEntry("ssl.keystore.location", moved + "/broker-1/broker.pem")
                .containsEntry("ssl.truststore.location", moved + "/ca.pem");
        assertThat(Stream.of("admin.properties", "alice.properties"))
                .allSatisfy(name -> assertThat(new CommandConfig(moved.resolve(name)).properties())
                        .containsEntry("ssl.truststore.location", moved + "/ca.pem"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyUsesItsOwnData(boolean remembers) throws IOException {
        Path old = used(false, remembers, Map.of("log.dirs", root + "/old/a," + root + "/old/b"));
        Path copy = copy(old);

        Relocation.followBroker(old.resolve("broker-1/server.properties"));
        Relocation.follow(copy);
        Relocation.follow(copy);

        assertThat(properties(copy)).containsEntry("log.dirs", copy + "/a," + copy + "/b");
        assertThat(properties(old)).containsEntry("log.dirs", old + "/a," + old + "/b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyWhoseOriginalWasRenamedGetsItsObjectStoreOnlyOnceConfirmed(boolean remembers) throws IOException {
        Path old = used(false, remembers, Map.of("remote.storage.url", "s3://bucket"));
        Path copy = copy(old);
        Files.move(old, root.resolve("main"));

        assertThatThrownBy(() -> Relocation.follow(copy)).hasMessageContaining("may be a copy of " + old);

        Files.writeString(copy.resolve("broker-1/cluster-location"), copy + "\n");
        Relocation.follow(copy);
        assertThat(properties(copy)).containsEntry("log.dirs", copy + "/broker-1/data");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokerOfACopyThatIsStartedAloneUsesItsOwnData(boolean remembers) throws IOException {
        Path copy = copy(used(false, remembers, Map.of()));

        Relocation.followBroker(copy.resolve("broker-1/server.properties"));

        assertThat(properties(copy)).containsEntry("log.dirs", copy + "/broker-1/data");
    }

    @Test
    void dataOutsideTheFolderStaysWithAMoveAndIsRefusedToACopy() throws IOException {
        String outside = root + "/older/broker-1/data";
        Path old = used(false, true, Map.of("log.dirs", outside));
        Path copy = copy(old);

        assertThatThrownBy(() -> Relocation.follow(copy)).hasMessageContainingAll("is a copy of " + old, "log.dirs");

        Path moved = Files.move(old, root.resolve("moved"));
        Relocation.follow(moved);
        assertThat(properties(moved)).containsEntry("log.dirs", outside);
    }

    @Test
    void aCopyNeedsItsOwnObjectStore() throws IOException {
        Path old = used(false, true, Map.of("remote.storage.url", "file://" + root + "/store"));
        Path copy = copy(old);
        assertThatThrownBy(() -> Relocation.follow(copy)).hasMessageContaining("remote.storage.url");

        LocalCluster.open(copy).brokers().get(0).write(Map.of("remote.storage.url", "file://" + old + "/store"));
        Relocation.follow(copy);
        assertThat(properties(copy)).containsEntry("remote.storage.url", "file://" + copy + "/store");
    }

    /** An earlier release started a moved cluster empty, in its old place. */
    @Test
    void dataInBothPlacesIsRefused() throws IOException {
        Path old = used(false, false, Map.of());
        Path moved = Files.move(old, root.resolve("moved"));
        fill(old.resolve("broker-1/data"));

        assertThatThrownBy(() -> Relocation.follow(moved)).hasMessageContaining("has data in both");
    }

    @Test
    void aLinkToTheFolderIsNoMove() throws IOException {
        Path old = used(false, true, Map.of());

        Relocation.follow(Files.createSymbolicLink(root.resolve("link"), old));

        assertThat(properties(old)).containsEntry("log.dirs", old + "/broker-1/data");
    }

    private Path used(boolean secure, boolean remembers, Map<String, String> settings) throws IOException {
        LocalCluster cluster = new ClusterPlan(root.resolve("old"), 1, 19_000, secure, settings).create();
        LocalBroker broker = cluster.brokers().get(0);
        for (Path logDir : broker.config().logDirs()) {
            fill(logDir);
        }
        Files.createFile(broker.log());
        if (remembers) {
            Relocation.remember(broker);
        }
        return cluster.dir();
    }

    private static void fill(Path logDir) throws IOException {
        Files.createFile(Files.createDirectories(logDir).resolve(MetaProperties.FILE));
    }

    private Path copy(Path dir) throws IOException {
        Path copy = root.resolve("old-2");
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(dir.relativize(file)));
            }
        }
        return copy;
    }

    private static Map<String, String> properties(Path dir) {
        return LocalCluster.open(dir).brokers().get(0).config().explicit();
    }
}
