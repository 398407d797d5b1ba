package io.flotilla.itests.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.cli.local.LocalBroker;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Load;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of real processes grows, shrinks and heals under load, by {@code flotilla} commands alone. */
@Tag("full")
class ElasticClusterTest {
    private static final String SCRIPT =
            Path.of("..", "bin", "flotilla").toAbsolutePath().normalize().toString();
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 60;
    private static final int PER_SECOND = 200;
    private static final int BROKER_IDS = 6;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Path dir = TestDirectory.empty("elastic-cluster");
    private final int port = FreePorts.findRun(BROKER_IDS, LocalCluster.METRICS_OFFSET);
    private final Clients clients = new Clients(IntStream.range(port, port + BROKER_IDS)
            .mapToObj(each -> "127.0.0.1:" + each)
            .collect(Collectors.joining(",")));
    private final Cli cli = new Cli(clients);

    @AfterEach
    void stop() throws Exception {
        LocalCluster.open(dir).stop(Await.SOON.toMillis(), broker -> {});
    }

    @Test
    void threeBrokersGrowToFiveShrinkToThreeOthersAndReplaceADeadOne() throws Exception {
        assumeTrue(
                Command.of(SCRIPT, "version").works(),
                "there is no distribution in broker/target; `mvn package` makes it");
        start(3);
        cli.out("topic create " + TOPIC + " -r 3 -p " + PARTITIONS);
        Load load = new Load(clients, TOPIC, PARTITIONS, PER_SECOND);
        try (load) {
            load.start();
            int warm = awaitMoreRecords(load);
            int calm = awaitMoreRecords(load);
            growAndShrink();
            System.out.printf(
                    "produce p99: %d ms before, %d ms while rebalancing; longest acknowledgement gap: %d ms, at %d ms between records%n",
                    load.p99(warm, calm).toMillis(),
                    load.p99(calm, load.acknowledged().size()).toMillis(),
                    load.longestGap().toMillis(),
                    1000 * PARTITIONS / PER_SECOND);
            replaceDeadBroker();
        }
        assertThat(load.failures()).isEmpty();

        cli.out("broker decommission 3 --yes --wait");
        local("stop");
        local("start", "--heap", "256m");
        assertThat(LocalCluster.open(dir).running()).extracting(LocalBroker::id).containsExactly(4, 5, 6);
        assertAllStored(load.acknowledged());
    }

    private void growAndShrink() {
        start(5);
        awaitEven(1, 2, 3, 4, 5);

        cli.out("broker maintenance 4 on");
        awaitBrokers(
                "broker 4 leads nothing",
                brokers -> brokers.get(3).get("leaders").asInt() == 0);
        cli.out("broker maintenance 4 off");
        assertThat(Command.of(SCRIPT, "broker", "decommission", "5", "-b", clients.bootstrap())
                        .run()
                        .errors())
                .contains("Add --yes");
        cli.out("broker decommission 5 --yes");
        assertThat(cli.out("broker decommission 5 --cancel")).contains("active again");

        Cli throughFirst = new Cli("127.0.0.1:" + port, "");
        assertThat(throughFirst.out("broker decommission 1 --yes --wait"))
                .contains("to move", "Broker 1 is decommissioned");
        cli.out("broker decommission 2 --yes --wait");
        assertThat(cli.out("cluster rebalance --unpin --wait")).contains("The rebalance has ended");
        awaitEven(3, 4, 5);
    }

    private void replaceDeadBroker() {
        start(4);
        assertThat(local("status").lines())
                .filteredOn(line -> line.contains("decommissioned"))
                .hasSize(2);
        awaitEven(3, 4, 5, 6);
        cli.out("cluster config set replica.rebuild.delay.ms=5000");

        LocalCluster.open(dir).brokers().get(0).process().orElseThrow().destroyForcibly();
        awaitEven(4, 5, 6);
    }

    /** Waits until these brokers hold all replicas and leaders, each within 10 % of its share. */
    private void awaitEven(Integer... ids) {
        awaitBrokers("an even spread over " + Arrays.toString(ids), brokers -> {
            List<JsonNode> holders = brokers.stream()
                    .filter(broker -> broker.get("replicas").asInt() > 0)
                    .toList();
            return holders.stream()
                            .map(broker -> broker.get("broker").asInt())
                            .toList()
                            .equals(List.of(ids))
                    && isEven(holders, "replicas", 3 * PARTITIONS)
                    && isEven(holders, "leaders", PARTITIONS);
        });
    }

    private static boolean isEven(List<JsonNode> brokers, String field, int total) {
        double share = (double) total / brokers.size();
        return brokers.stream().mapToInt(broker -> broker.get(field).asInt()).sum() == total
                && brokers.stream()
                        .allMatch(broker -> Math.abs(broker.get(field).asInt() - share) <= share / 10);
    }

    private void awaitBrokers(String what, Predicate<List<JsonNode>> condition) {
        Await.until(
                PATIENCE,
                () -> what + "\n" + cli.out("broker list"),
                () -> condition.test(
                        StreamSupport.stream(cli.json("broker list").spliterator(), false)
                                .toList()));
    }

    /** Waits for five seconds' worth of records, and returns how many there are. */
    private static int awaitMoreRecords(Load load) {
        int enough = load.acknowledged().size() + 5 * PER_SECOND;
        Await.until("more records are acknowledged", () -> load.acknowledged().size() >= enough);
        return enough;
    }

    private void assertAllStored(List<Load.Acknowledged> acknowledged) {
        List<Load.Acknowledged> stored = clients.consumeAll(TOPIC).stream()
                .map(record ->
                        new Load.Acknowledged(Long.parseLong(record.value()), record.partition(), record.offset()))
                .toList();
        Set<Load.Acknowledged> found = new HashSet<>(stored);
        assertThat(stored)
                .hasSameSizeAs(acknowledged)
                .allMatch(record -> record.offset() == record.number() / PARTITIONS);
        assertThat(acknowledged).allMatch(record -> record.offset() < 0 || found.contains(record));
    }

    private void start(int brokers) {
        local("start", "--heap", "256m", "--base-port", Integer.toString(port), "--brokers", Integer.toString(brokers));
    }

    private Command.Result local(String... words) {
        return Command.of(SCRIPT, "cluster")
                .and(words)
                .and("--dir", dir.toString())
                .run()
                .orFail();
    }
}
