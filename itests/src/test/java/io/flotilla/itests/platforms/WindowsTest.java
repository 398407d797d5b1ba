package io.flotilla.itests.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testkit.Disks;
import io.flotilla.testkit.FlotillaCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flotilla.cmd} and the test kit on a Java for Windows, under Wine, in a path with a space. */
@Tag("full")
final class WindowsTest {
    private static final Path JAVA_HOME =
            Path.of("target/clients/windows/Library/lib/jvm").toAbsolutePath();
    private static final String PREFIX = "WINEPREFIX=" + Path.of("target/wine").toAbsolutePath();
    private static final Path HOME = TestDirectory.empty("on windows");

    @BeforeAll
    static void install() throws IOException {
        assumeTrue(Files.exists(JAVA_HOME), JAVA_HOME + " is missing; .ci/run --part windows installs it");
        Command.of("cp", "-R", "bin", "lib", HOME.toString())
                .in(Distribution.directory())
                .run()
                .orFail();
    }

    /** Wine detaches the processes that it starts. This ends those of this test's prefix. */
    @AfterAll
    static void stopWine() {
        Command.of("env", PREFIX, "wineserver", "-k").works();
    }

    @Test
    void aBrokerServesCommandsAndDeletesAndCompactsWhatWasRead() throws Exception {
        try (EmulatedBroker broker = new EmulatedBroker(flotilla())) {
            Clients clients = broker.awaitReady();
            EmulatedBroker.assertEveryCodecWorks(clients, "orders");
            flotilla("profile", "create", "dev", "--bootstrap", broker.address())
                    .run()
                    .orFail();
            wine("cmd", "/c", "echo hello| bin\\flotilla.cmd produce orders --profile dev")
                    .run()
                    .orFail();
            assertThat(Clients.values(clients.consumeAll("orders"))).endsWith("hello");
            Cli cli = new Cli(clients);
            assertThat(cli.failure("topic create Orders")).contains("ignore case");

            cli.out("topic create prices --partitions 1 --config segment.ms=500");
            try (var producer = clients.producer(Map.of())) {
                for (int i = 0; i < 5; i++) {
                    // Too large for the cache of the log's end, so reads open the file.
                    producer.send(new ProducerRecord<>("prices", "key", "x".repeat(100_000)))
                            .get();
                }
            }
            assertThat(clients.consumeAll("prices")).hasSize(5);
            cli.out("topic alter prices --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0");
            Await.until("compaction", () -> clients.consumeAll("prices").size() == 1);
            cli.out("topic alter prices --config cleanup.policy=delete --config retention.ms=1");
            Await.until("retention", () -> Files.notExists(HOME.resolve("data/prices-0/00000000000000000000.log")));
            cli.out("topic delete orders --yes");
            Await.until("deletion", () -> Files.notExists(HOME.resolve("data/orders-0")));

            assertThat(broker.log()).containsOnlyOnce("cannot sync directories").doesNotContain("Exception");
        }
    }

    @Test
    void clusterStartNamesTheAlternatives() {
        Command.Result result = flotilla("cluster", "start").run();

        assertThat(result.exit()).isOne();
        assertThat(result.output()).contains("WSL or Docker");
    }

    @Test
    void theTestKitRunsOnRealDisks() throws IOException {
        String classPath = "Z:" + Release.PRESENT.classPath().replace(":", ";Z:");
        Files.writeString(HOME.resolve("arguments"), "-XX:TieredStopAtLevel=1 -cp \"" + classPath + "\"");

        Command.Result result = wine(JAVA_HOME + "/bin/java.exe", "@arguments", KitUser.class.getName())
                .run()
                .orFail();

        assertThat(result.output()).contains("Read [before, after] on Windows");
    }

    static final class KitUser {
        public static void main(String[] args) throws Exception {
            try (var cluster = FlotillaCluster.builder()
                    .brokers(1)
                    .disks(Disks.TEMPORARY)
                    .topic("t", 1)
                    .start()) {
                Clients clients = new Clients(cluster.bootstrapServers(), Map.of());
                clients.produce(new TopicPartition("t", 0), "before");
                cluster.kill(1);
                cluster.startAll();
                clients.produce(new TopicPartition("t", 0), "after");
                System.out.println(
                        "Read " + Clients.values(clients.consumeAll("t")) + " on " + System.getProperty("os.name"));
            }
        }
    }

    private static Command flotilla(String... arguments) {
        return wine("cmd", "/c", "bin\\flotilla.cmd").and(arguments);
    }

    /** Merges the program's two outputs into one pipe. */
    private static Command wine(String... words) {
        return Command.of("env", PREFIX, "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree=;mshtml=")
                .and("JAVA_HOME=" + onDriveZ(JAVA_HOME), "XDG_CONFIG_HOME=" + onDriveZ(HOME))
                .and("bash", "-o", "pipefail", "-c", "wine \"$@\" </dev/null 2>&1 | cat", "bash")
                .and(words)
                .in(HOME)
                .within(EmulatedBroker.LIMIT);
    }

    private static String onDriveZ(Path path) {
        return "Z:" + path.toString().replace('/', '\\');
    }
}
