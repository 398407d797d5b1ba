package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.objectstore.TieredTopic;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A script that works with the last release works with this one. Each release runs it through its own launcher, on its own broker. */
@Tag("full")
final class ScriptCompatibilityTest {
    private static final Path SCRIPT = Path.of("src", "test", "resources", "ordinary-script.sh");

    private static Path last;
    private static Path present;
    private static ProcessCluster source;

    enum Streams {
        FILES("bash", "-c"),
        TERMINAL("script", "/dev/null", "-qec");

        final String[] shell;

        Streams(String... shell) {
            this.shell = shell;
        }
    }

    @BeforeAll
    static void prepare() throws IOException {
        assumeTrue(Command.of("script", "--version").works(), "util-linux's script is not installed");
        present = install(Distribution.directory(), "present");
        last = install(Release.lastDistribution(), "last");
        source = ProcessCluster.start(1, TestDirectory.empty("script-source"), Map.of());
        Cli cli = new Cli(source.bootstrap(), "a\nb\n");
        cli.out("topic create copied --partitions 1");
        cli.out("produce copied");
    }

    @AfterAll
    static void stop() {
        if (source != null) {
            source.close();
        }
    }

    /** Makes a copy, because the launcher writes its class archive into the distribution. */
    private static Path install(Path distribution, String name) {
        Path home = TestDirectory.empty("script-" + name);
        Command.of("cp", "-R", distribution + "/.", home.toString()).run().orFail();
        Command.of(home + "/bin/flotilla", "warm-up").run().orFail();
        return home;
    }

    @ParameterizedTest
    @EnumSource(Streams.class)
    void commandsKeepTheirExitCodesAndJsonFields(Streams streams) throws IOException {
        List<ScriptStep> before = run(last, streams);
        List<ScriptStep> after = run(present, streams);

        assertThat(after).isNotEmpty().hasSameSizeAs(before);
        SoftAssertions softly = new SoftAssertions();
        for (int i = 0; i < before.size(); i++) {
            ScriptStep old = before.get(i);
            // Otherwise a mistyped command would pass, by failing in both releases.
            softly.assertThat(old.exit() == 0).as("the last release: %s", old).isEqualTo(old.shouldWork());
            softly.assertThat(after.get(i).breaksSince(old))
                    .as("flotilla %s", old.command())
                    .isEmpty();
        }
        softly.assertAll();
    }

    private static List<ScriptStep> run(Path home, Streams streams) throws IOException {
        Path directory = Files.createDirectory(home.resolve(streams.name()));
        Files.copy(SCRIPT, directory.resolve("script.sh"));
        String registry = "127.0.0.1:" + FreePorts.one();
        try (ProcessCluster cluster = ProcessCluster.stopped(1, directory)) {
            cluster.startBroker(1, Release.of(home), properties(directory, registry));
            cluster.awaitReady();
            // With CI set, a command would not have to recognize the script.
            Command.Result result = Command.of("env", "-u", "CI", "-u", "FLOTILLA_OPTS", "SHELL=/bin/bash")
                    .and("PATH=" + home.resolve("bin") + ":" + System.getenv("PATH"))
                    .and("FLOTILLA_BOOTSTRAP=" + cluster.bootstrap(), "FLOTILLA_REGISTRY=http://" + registry)
                    .and("SOURCE=" + source.bootstrap())
                    .and(streams.shell)
                    .and("bash script.sh")
                    .in(directory)
                    .within(Duration.ofMinutes(10))
                    .run();
            Files.writeString(directory.resolve("transcript.txt"), result.output() + result.errors());
            return ScriptStep.parse(result.orFail().output());
        }
    }

    private static Map<String, String> properties(Path directory, String registry) throws IOException {
        return TieredTopic.brokerProperties(Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.storage.url", "file://" + Files.createDirectory(directory.resolve("store")),
                "schema.registry.listener", registry,
                "mirror.link.old.bootstrap.servers", source.bootstrap(),
                "share.coordinator.state.topic.num.partitions", "2",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "inter.broker.secret", "the secret of this test's cluster"));
    }
}
