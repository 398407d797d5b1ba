package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.cli.server.BrowserRelay;
import io.flotilla.console.Console;
import io.flotilla.console.ConsoleSettings;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code cluster}, {@code broker} and {@code debug} commands against three brokers in this JVM. */
@Tag("ci")
class OperatorCommandsTest extends CommandFixture {
    private static final String SECRET = "hunter2-hunter2-hunter2-hunter2-hunter2";

    private final List<String> addresses = new ArrayList<>();
    private final List<Broker> brokers = new ArrayList<>();

    @TempDir
    Path dir;

    @BeforeEach
    void startCluster() throws Exception {
        addresses.addAll(List.of(FreePorts.address(), FreePorts.address(), FreePorts.address()));
        for (int id = 1; id <= 3; id++) {
            BrokerConfig config = BrokerConfig.of(Map.of(
                    "node.id",
                    Integer.toString(id),
                    "controller.quorum.voters",
                    "1@%s,2@%s,3@%s".formatted(addresses.toArray()),
                    "listeners",
                    "PLAINTEXT://" + addresses.get(id - 1),
                    "metrics.listener",
                    FreePorts.address(),
                    "metrics.token",
                    SECRET,
                    "inter.broker.secret",
                    SECRET,
                    "log.dirs",
                    "/data"));
            brokers.add(Broker.start(config, new MemoryFileSystem()));
        }
        for (Broker broker : brokers) {
            broker.ready().get(60, TimeUnit.SECONDS);
        }
        Await.until("the topic is created", () -> run("topic create orders -p 6 -r 3") == 0);
        awaitHealth(0, "Any one of these brokers can be stopped now: 1, 2, 3");
    }

    @AfterEach
    void stopCluster() {
        brokers.stream().map(Broker::stop).toList().forEach(CompletableFuture::join);
        brokers.forEach(Broker::shutdown);
    }

    @Test
    void healthFollowsBrokersGoingDown() throws IOException {
        assertThat(out()).startsWith("The cluster is healthy: 3 of 3 brokers up, 6 partitions.");
        prints(0, "cluster health --can-stop 2", "Broker 2 can be stopped now.");
        prints(2, "cluster health --can-stop 9", "the brokers are [1, 2, 3]");

        brokers.get(2).shutdown();
        awaitHealth(
                3,
                "Broker 3 (" + addresses.get(2) + ") is down",
                "Under-replicated: 6 partitions and the cluster metadata",
                "add a broker first");
        prints(3, "cluster health --can-stop 2", "Do not stop broker 2 now: 6 partitions and the cluster metadata");
        JsonNode health = json(3, "cluster health");
        assertThat(health.get("status").asText()).isEqualTo("degraded");
        assertThat(health.get("canStop")).isEmpty();
        assertThat(health.findValuesAsText("kind")).containsExactly("broker_down", "under_replicated");

        brokers.get(1).shutdown();
        awaitHealth(4, "The cluster metadata has no leader", "No leader: 6 partitions");
    }

    @Test
    void movesAndMaintenancePromiseNothingThatABrokersAbsenceRulesOut() throws IOException {
        prints(0, "topic create single -p 3 -r 1", "single");
        Await.until("broker 1 knows the topic", () -> brokers.get(0).image().topic("single") != null);
        int lost = brokers.get(0).image().topic("single").targets().indexOf(List.of(3));
        try (Console console = startConsole()) {
            Visitor visitor = new Visitor(HttpClient.newHttpClient(), "http://127.0.0.1:" + console.port());
            String move = "/topics/single/partitions/" + lost + "/move?to=2";
            Await.until("the move can begin", () -> visitor.get(move).body().contains("stays available"));

            brokers.get(2).shutdown();

            Await.until("the move must wait", () -> visitor.get(move).body().contains("has no leader"));
            assertThat(visitor.get(move).body()).doesNotContain("stays available");
            Await.until(
                    "the command warns",
                    () -> run("partition move single-" + lost + " --to 2") == 0 && err().contains("has no leader"));

            // A new leader knows nothing of the broker that is down.
            prints(0, "broker maintenance 2 on", "Broker 2 is in maintenance", "keeps leading 1 partition that");
            Await.until(
                    "a page calls the log of broker 3 unknown",
                    () -> IntStream.range(0, 6)
                            .mapToObj(partition -> visitor.get("/topics/orders/partitions/" + partition)
                                    .body())
                            .anyMatch(page -> page.contains("its log is unknown") && !page.contains(" behind</span>")));
            assertThat(visitor.get("/brokers/1/maintenance").body()).contains("moves no leader");
        }
    }

    private Console startConsole() throws IOException {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "log.dirs",
                "/data",
                "listeners",
                "PLAINTEXT://" + addresses.get(0),
                "console.listener",
                "127.0.0.1:0"));
        Broker broker = brokers.get(0);
        return Console.start(
                ConsoleSettings.of(config).orElseThrow(),
                broker.memory(),
                (browser, user) -> new BrowserRelay(broker, browser, user));
    }

    @Test
    void statusShowsTheClusterThatTheEnvironmentNames() throws IOException {
        Map<String, String> variables = Map.of("FLOTILLA_BOOTSTRAP", addresses.get(0));
        out.reset();
        assertThat(Flotilla.run(variables, InputStream.nullInputStream(), out, err, false, false, "cluster", "status"))
                .isZero();
        assertThat(out()).contains(addresses);

        brokers.get(2).shutdown();
        Await.until("a broker is down", () -> run("cluster status") == 1 && out().contains("down"));
        assertThat(json(1, "cluster status").findValuesAsText("state")).containsExactly("ready", "ready", "down");
    }

    @Test
    void propertiesChangeForAllBrokersOrForOne() throws IOException {
        prints(0, "cluster config set log.retention.ms=1000000", "for all brokers");
        prints(0, "cluster config set log.retention.ms=2000000 --broker 2", "for broker 2");
        prints(1, "cluster config set log.retention.ms=3000000 min.insync.replicas=none", "must be 1 to");
        prints(1, "cluster config set node.id=4", "node.id");
        prints(1, "cluster config set log.retention.ms=1 --broker 9", "the brokers are [1, 2, 3]");
        prints(2, "cluster config get log.retenton.ms", "did you mean log.retention.ms?");
        prints(0, "cluster config get log.retention.ms --broker 2", "broker", "2000000");

        prints(0, "cluster config unset log.retention.ms --broker 2", "for broker 2");
        JsonNode setting =
                json(0, "cluster config get log.retention.ms --broker 2").get(0);
        assertThat(setting.get("value").asText()).isEqualTo("1000000");
        assertThat(setting.get("source").asText()).isEqualTo("cluster");
        prints(0, "cluster config get", "inter.broker.secret", "[hidden]");

        prints(0, "cluster config set log.cleanup.paused=true", "for all brokers");
        awaitHealth(3, "Retention and compaction are paused");
        prints(0, "cluster config unset log.cleanup.pause", "did you mean log.cleanup.paused?");
        assertThat(out()).doesNotContain("Unset");
    }

    @Test
    void brokersChangeTheirStateUnlessTooFewWouldBeLeft() throws IOException {
        prints(2, "broker maintenance 2 yes", "say on or off");
        prints(1, "broker maintenance 9 on", "the brokers are [1, 2, 3]");
        prints(1, "broker decommission 2 --yes", "decommissioning broker 2: ");
        prints(0, "broker decommission 2 --cancel", "is not being decommissioned");
        assertThat(json(0, "broker list").findValuesAsText("state")).containsOnly("active");

        prints(0, "broker maintenance 2 on", "Broker 2 is in maintenance");
        prints(0, "broker maintenance 2 on", "already");
        prints(1, "broker decommission 2 --cancel", "maintenance");
        prints(0, "broker list", "maintenance", addresses.get(1));
        awaitHealth(0, "Broker 2 is in maintenance");
        prints(0, "broker maintenance 2 off", "active again");

        prints(2, "cluster rebalance --dry-run --wait", "neither");
        assertThat(json(0, "cluster rebalance --dry-run").get("replicaMoves").asInt())
                .isZero();
    }

    @Test
    void aBundleHoldsNoSecretAndNoRecord() throws IOException {
        String[] produce = {"produce", "orders", "-b", addresses.get(0)};
        assertThat(Flotilla.run(new ByteArrayInputStream("hunter2\n".getBytes(UTF_8)), out, err, produce))
                .isZero();
        Path file = dir.resolve("bundle.zip");
        Path log = Files.writeString(dir.resolve("flotilla.log"), "a line\n");

        prints(2, "debug bundle --out " + file + " --log " + dir, "is no file");
        prints(0, "debug bundle --out " + dir.resolve("without.zip"), "--metrics-token-file");
        Path token = Files.writeString(dir.resolve("token"), SECRET + "\n");
        prints(0, "debug bundle --out " + file + " --log " + log + " --metrics-token-file " + token, "Wrote " + file);
        prints(2, "debug bundle --out " + file, "exists");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .as("other accounts may not read it")
                .matches("rw-..----");

        Map<String, String> parts = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                parts.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        assertThat(parts.values()).noneMatch(text -> text.contains("hunter2"));
        assertThat(parts).containsKeys("about.json", "health.json").containsEntry("logs/1-flotilla.log", "a line\n");
        assertThat(parts.get("partitions.json")).contains("orders-5");
        assertThat(parts.get("broker-3/state.json")).contains("commitIndex");
        assertThat(parts.get("broker-3/properties.json")).contains("\"node.id\": \"3\"");
        assertThat(parts.get("broker-3/metrics.txt")).contains("flotilla_");
    }

    private void awaitHealth(int exitCode, String... texts) {
        Await.until(
                "health says " + List.of(texts),
                () -> run("cluster health") == exitCode
                        && List.of(texts).stream().allMatch(out()::contains));
    }

    private void prints(int exitCode, String arguments, String... texts) {
        assertThat(run(arguments)).as("%s: %s%s", arguments, out(), err()).isEqualTo(exitCode);
        assertThat(out() + err()).contains(texts);
    }

    private JsonNode json(int exitCode, String arguments) throws IOException {
        assertThat(run(arguments + " --json")).as(err()).isEqualTo(exitCode);
        return new ObjectMapper().readTree(out());
    }

    private int run(String arguments) {
        out.reset();
        err.reset();
        return flotilla((arguments + " -b " + addresses.get(0)).split(" ", -1));
    }
}
