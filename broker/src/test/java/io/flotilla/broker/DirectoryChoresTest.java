package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.testing.Await;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators do to log directories, next to what a broker refuses. A sole broker has no peer that could hide a loss. */
@Tag("ci")
class DirectoryChoresTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path root;

    private FileSystem disk = new JdkFileSystem();

    @Test
    void aVolumeMayHaveDirectoriesThatOnlyRootCanRead() throws Exception {
        Files.createDirectories(root.resolve("a/lost+found"));
        denyAccessTo("lost+found");

        assertThat(serve("a")).isEqualTo(serve("a"));
    }

    @Test
    void aLogThatOnlyRootCanReadIsNotTakenForAbsent() throws Exception {
        serve("a");
        denyAccessTo("__cluster_metadata-0");

        assertThatThrownBy(() -> serve("a")).hasMessageContainingAll("AccessDeniedException", "chown");
    }

    @Test
    void aVolumeThatWasEmptiedOfKafkasVisibleFilesIsEmpty() throws Exception {
        Path volume = Files.createDirectory(root.resolve("a"));
        Files.createFile(volume.resolve(".kafka_cleanshutdown"));
        Files.createFile(volume.resolve(".lock"));

        assertThat(serve("a")).isNotEmpty();
    }

    @Test
    void aCopyAtAnotherPathWithOtherFileTimesIsTheSameDirectory() throws Exception {
        String cluster = serve("a");
        copy("a", "b");

        assertThat(serve("b")).isEqualTo(cluster);
    }

    @Test
    void directoriesMayBeAddedReorderedAndRemoved() throws Exception {
        String cluster = serve("a");

        assertThat(List.of(serve("b", "a"), serve("a", "b"), serve("a"), serve("b", "a")))
                .containsOnly(cluster);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a b"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A directory with open files cannot be renamed")
    void aBrokerExitsWhenItsMetadataIsMovedAway(String directories) throws Exception {
        serve("a");
        Broker broker = Broker.start(config(directories.split(" ", -1)));
        try {
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
            Files.move(root.resolve("a"), root.resolve("away"));
            assertThat(broker.closed()).succeedsWithin(PATIENCE);
        } finally {
            broker.shutdown();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A directory with open files cannot be renamed")
    void aBrokerOutlivesAnotherDirectory() throws Exception {
        serve("a");
        Broker broker = Broker.start(config("a", "b"));
        try {
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
            Files.move(root.resolve("b"), root.resolve("away"));
            // The check that would stop the broker registers its remaining directory instead.
            Await.until("the cluster knows", () -> broker.image().directories(1).size() == 1);
            assertThat(broker.closed()).isNotDone();
        } finally {
            broker.shutdown();
        }
    }

    /** Starts and stops a broker on these directories, checks that it set nothing aside, and returns its cluster's id. */
    private String serve(String... directories) throws StartException {
        Broker broker = Broker.start(config(directories), disk);
        try {
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
            for (String directory : directories) {
                assertThat(root.resolve(directory)).isDirectoryNotContaining("glob:**-stray");
            }
            return broker.image().clusterId();
        } finally {
            broker.shutdown();
        }
    }

    private BrokerConfig config(String... directories) {
        return BrokerConfig.of(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "advertised.listeners", "PLAINTEXT://127.0.0.1:9092", // Nobody calls it.
                "metrics.listener", "127.0.0.1:0",
                "log.dirs",
                        Stream.of(directories)
                                .map(name -> root.resolve(name).toString())
                                .collect(Collectors.joining(","))));
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> tree = Files.walk(root.resolve(from))) {
            for (Path path : tree.toList()) {
                Path copy = Files.copy(
                        path, root.resolve(to).resolve(root.resolve(from).relativize(path)));
                Files.setLastModifiedTime(copy, FileTime.fromMillis(0));
            }
        }
    }

    /** File permissions would not stop a test that runs as root. */
    private void denyAccessTo(String directory) {
        disk = new WrappedFileSystem(disk) {
            @Override
            public boolean exists(Path path) throws IOException {
                if (path.getParent() != null && path.getParent().endsWith(directory)) {
                    throw new AccessDeniedException(path.toString());
                }
                return super.exists(path);
            }
        };
    }
}
