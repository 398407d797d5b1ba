package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ManualPage;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The part of {@link ThreeSitesTest} inside a {@link Sandbox}. The argument is a directory. */
@NullMarked
final class ThreeSitesRun {
    private static final ManualPage PAGE = new ManualPage("operate/three-sites.md");

    /** The sites of brokers 1 to 5. */
    private static final List<String> RACKS = List.of("east", "east", "west", "west", "far");

    private static final int FAR = 5;
    private static final int CLIENTS = 0;
    private static final int INNER_PORT = 9093;
    private static final Duration NEAR_ROUND_TRIP = Duration.ofMillis(10);
    private static final Duration FAR_ROUND_TRIP = Duration.ofMillis(80);

    /** Below Kafka's default request time-out, with a margin for a busy machine. */
    private static final Duration MAX_TUNED_WAIT = Duration.ofSeconds(25);

    private final Switch network;
    private final ProcessCluster cluster;

    private ThreeSitesRun(Switch network, ProcessCluster cluster) {
        this.network = network;
        this.cluster = cluster;
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        Switch network = new Switch(RACKS.size());
        try (SlowMachines machines = new SlowMachines(network.sites(), INNER_PORT, directory);
                ProcessCluster cluster = ProcessCluster.stopped(machines.sites(), RACKS.size(), directory)) {
            ThreeSitesRun run = new ThreeSitesRun(network, cluster);
            run.start(machines);
            run.loseEachSite();
            cluster.assertLogsClean();
        }
    }

    private void start(SlowMachines machines) throws IOException {
        for (int id : brokers()) {
            machines.setDistance(id, Switch.address(CLIENTS), id == FAR ? FAR_ROUND_TRIP : Duration.ZERO);
            for (int other : outside(rack(id))) {
                machines.setDistance(
                        id, Switch.address(other), id == FAR || other == FAR ? FAR_ROUND_TRIP : NEAR_ROUND_TRIP);
            }
            Map<String, String> properties = new HashMap<>(properties("Set it up"));
            properties.replaceAll((name, value) -> value.replaceAll("broker-(\\d):", "10.0.0.$1:"));
            properties.putAll(machines.listeners());
            properties.putAll(Map.of("node.id", String.valueOf(id), "broker.rack", rack(id)));
            cluster.startBroker(id, Release.PRESENT, properties);
        }
        cluster.awaitReady(Duration.ofMinutes(3));
        Cli cli = new Cli(new Clients(cluster.bootstrap()));
        for (String block : PAGE.examples("Set it up", "sh")) {
            block.strip().lines().forEach(line -> cli.out(line.strip().replaceAll("^flotilla | -b \\S+", "")));
        }
        cli.out("topic create defaults --partitions 12");
    }

    private void loseEachSite() throws Exception {
        Clients defaults = new Clients(cluster.bootstrap());
        Clients tuned = new Clients(cluster.bootstrap(), Map.copyOf(properties("Set up the clients")));
        try (TimedClients quick = new TimedClients(tuned, "orders");
                TimedClients slow = new TimedClients(defaults, "defaults")) {
            awaitProgress("start", quick, slow);
            for (String site : RACKS.stream().distinct().toList()) {
                awaitLeadersIn(List.of("east", "west"));
                awaitProgress("all sites run", quick, slow);
                cutOff(site);
                assertThat(awaitProgress(site + " goes silent", quick, slow)).isLessThan(MAX_TUNED_WAIT);
                if (!site.equals(rack(FAR))) {
                    awaitNothingLedFromAfar();
                }
                awaitProgress(site + " stays silent", quick, slow);
                network.heal();
                cluster.awaitReady();
                Await.untilAsserted(() -> assertThat(cluster.metric("flotilla_partitions_under_replicated"))
                        .containsOnly(0.0));
                awaitProgress(site + " returns", quick, slow);
            }
            System.out.println(quick.finish() + slow.finish() + " acknowledged records are stored once and in order");
        }
    }

    private void cutOff(String site) {
        for (int id : brokers()) {
            if (rack(id).equals(site)) {
                network.cut(id, CLIENTS);
                outside(site).forEach(other -> network.cut(id, other));
            }
        }
    }

    /** Returns the longest wait of the tuned producer since the last call. */
    private static Duration awaitProgress(String event, TimedClients tuned, TimedClients defaults) {
        long tunedMark = tuned.mark();
        long defaultMark = defaults.mark();
        Await.until(
                Duration.ofMinutes(2),
                () -> "the clients go on after: " + event,
                () -> tuned.hasPassed(tunedMark) && defaults.hasPassed(defaultMark));
        TimedClients.Waits waits = tuned.takeWaits();
        System.out.println(event + "; tuned: " + waits + "; defaults: " + defaults.takeWaits());
        return waits.acknowledged();
    }

    /** Each of these sites leads partitions again, so that its loss matters. */
    private void awaitLeadersIn(List<String> sites) {
        Await.untilAsserted(
                Duration.ofMinutes(3),
                () -> assertThat(brokers())
                        .filteredOn(id -> sites.contains(rack(id)))
                        .allMatch(id -> cluster.metric(id, "flotilla_replicas_leading") > 1));
        awaitNothingLedFromAfar();
    }

    private void awaitNothingLedFromAfar() {
        Await.untilAsserted(() -> {
            assertThat(cluster.metric(FAR, "flotilla_replicas_leading")).isZero();
            assertThat(cluster.metric(FAR, "flotilla_metadata_leader_id")).isBetween(1.0, FAR - 1.0);
        });
    }

    private static Map<String, String> properties(String heading) throws IOException {
        return PAGE.examples(heading, "properties").stream()
                .flatMap(String::lines)
                .filter(line -> line.contains("="))
                .map(line -> line.strip().split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static List<Integer> brokers() {
        return IntStream.rangeClosed(1, RACKS.size()).boxed().toList();
    }

    private static List<Integer> outside(String site) {
        return brokers().stream().filter(id -> !rack(id).equals(site)).toList();
    }

    private static String rack(int broker) {
        return RACKS.get(broker - 1);
    }
}
