package io.flotilla.itests.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.cli.local.LocalCluster;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's first use, by a user who is not root, through a symlink, in paths with spaces. */
@Tag("full")
final class FirstUseTest {
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);
    private static final String STATE = ".local/state/flotilla/cluster";

    private final int port = FreePorts.findRun(3, LocalCluster.METRICS_OFFSET);

    /** Not under {@code target}, which another user may be unable to reach. */
    @TempDir
    private Path directory;

    private NewUser user;

    @BeforeEach
    void createUser() throws IOException {
        user = new NewUser(directory);
        Files.createSymbolicLink(mavenHome(), user.home());
    }

    @Test
    void aReadOnlyDistributionKeepsItsClusterInTheUsersHome() throws IOException {
        Path installation = unpack();
        makeReadOnly(installation);

        firstUse(flotilla(installation), user.home().resolve(STATE));

        assertThat(flotilla(installation).and("warm-up").run().errors()).contains("run warm-up as its owner");
    }

    @Test
    void aWritableDistributionKeepsItsClusterAndClassArchiveBesideBin() throws IOException {
        Path installation = unpack();
        Command.of("chmod", "a+w", installation.toString()).run().orFail();

        firstUse(flotilla(installation), installation.resolve("data/cluster"));

        try (Stream<Path> files = Files.list(installation)) {
            assertThat(files.filter(file -> file.toString().endsWith(".archive")))
                    .singleElement()
                    .satisfies(archive -> assertThat(archive).isNotEmptyFile());
        }
    }

    /** Clones the last commit, and builds it with an empty Maven repository. */
    @Test
    void aReadOnlyCloneIsBuiltOnceInTheUsersCache() throws IOException {
        assumeTrue(Files.exists(REPOSITORY.resolve(".git")), "the sources are not in a git repository");
        Path clone = directory.resolve("a clone");
        Command.of("git", "clone", "--depth", "1", REPOSITORY.toUri().toString(), clone.toString())
                .run()
                .orFail();
        makeReadOnly(clone);

        try (MavenMirror mirror = new MavenMirror()) {
            user.command("sh", "-c", "mkdir ~/.m2 && cat >~/.m2/settings.xml")
                    .reading(List.of(mirror.settings()))
                    .run()
                    .orFail();
            Command version = flotilla(clone).and("version").within(BUILD_LIMIT);
            assertThat(version.run().orFail().errors())
                    .contains("Building Flotilla (first use)", user.home() + "/.cache/flotilla")
                    .doesNotContain("WARNING");
        }
        firstUse(flotilla(clone), user.home().resolve(STATE));
        assertThat(flotilla(clone).and("version").run().orFail().errors()).isEmpty();
    }

    private void firstUse(Command flotilla, Path cluster) throws IOException {
        try {
            assertThat(quietly(flotilla.and("cluster", "start", "--base-port", Integer.toString(port))))
                    .contains("Starting 3 brokers in " + cluster.toRealPath(), "Flotilla is ready");
            quietly(flotilla.and("topic", "create", "hello", "--partitions", "3"));
            quietly(flotilla.and("produce", "hello", "--compression", "zstd").reading(List.of("hello, world")));
            assertThat(quietly(flotilla.and("consume", "hello", "--from-beginning", "--max-messages", "1")))
                    .isEqualTo("hello, world\n");
            quietly(flotilla.and("cluster", "status"));
            assertThat(quietly(flotilla.and("cluster", "stop"))).contains("Stopped 3 of 3 brokers");
        } finally {
            flotilla.and("cluster", "stop").run();
        }
        for (int id = 1; id <= 3; id++) {
            assertThat(cluster.resolve("broker-" + id + "/flotilla.log"))
                    .content()
                    .contains("is ready")
                    .doesNotContain("WARNING:", "[error]", " ERROR ");
        }
    }

    /** Returns the output of a command that must succeed without a warning or error from the JVM. */
    private static String quietly(Command command) {
        Command.Result result = command.run().orFail();
        assertThat(result.output() + result.errors()).doesNotContainIgnoringCase("warning", "[error]");
        return result.output();
    }

    /** The installation's command, started through a symlink, with the installation as working directory. */
    private Command flotilla(Path installation) throws IOException {
        Path link = directory.resolve("flotilla");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, directory.relativize(installation.resolve("bin/flotilla")));
        return user.command(
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -Duser.home=" + mavenHome(),
                        "FLOTILLA_BOOTSTRAP=127.0.0.1:" + port,
                        link.toString())
                .in(installation);
    }

    /** A link to the user's home: Maven ignores HOME, and splits its options at spaces. */
    private Path mavenHome() {
        return directory.resolve("maven-home");
    }

    private Path unpack() throws IOException {
        Path place = Files.createDirectory(directory.resolve("a place"));
        Command.of("tar", "xzf", Distribution.archive().toString())
                .in(place)
                .run()
                .orFail();
        return place.resolve(Distribution.name());
    }

    private static void makeReadOnly(Path tree) {
        Command.of("chmod", "-R", "a=rX", tree.toString()).run().orFail();
    }
}
