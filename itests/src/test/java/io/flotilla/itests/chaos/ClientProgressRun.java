package io.flotilla.itests.chaos;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The part of {@link ClientProgressTest} inside a {@link Sandbox}. The arguments are a directory, the number of rolling restarts, and one
 * for each {@link SteadyProgram}, whose lines are its name and its command.
 */
final class ClientProgressRun {
    private static final int BROKERS = 3;

    /** More steps than a client can have in flight when a fault begins. */
    private static final int STEPS = 8;

    /** kafkajs retries a stopped broker for up to a minute before it asks for new metadata. */
    private static final Duration MAX_STALL = Duration.ofMinutes(3);

    private final Switch network;
    private final ProcessCluster cluster;
    private final List<SteadyProgram> programs = new ArrayList<>();

    private ClientProgressRun(Switch network, ProcessCluster cluster) {
        this.network = network;
        this.cluster = cluster;
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        Switch network = new Switch(BROKERS);
        Map<String, String> properties =
                Map.of("offsets.topic.num.partitions", "6", "transaction.state.log.num.partitions", "6");
        try (ProcessCluster cluster = ProcessCluster.start(network.sites(), directory, properties)) {
            ClientProgressRun run = new ClientProgressRun(network, cluster);
            for (int i = 2; i < args.length; i++) {
                List<String> lines = args[i].lines().toList();
                run.start(lines.get(0), lines.subList(1, lines.size()), directory);
            }
            run.awaitProgress("start");
            run.cutLinks();
            for (int round = 0; round < Integer.parseInt(args[1]); round++) {
                run.restartBrokers();
            }
        }
    }

    private void start(String name, List<String> command, Path directory) throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap(), Map.of()).admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(name, SteadyProgram.PARTITIONS, (short) BROKERS)))
                    .all());
        }
        programs.add(new SteadyProgram(name, command, cluster.bootstrap(), directory));
    }

    /** Each fault strikes brokers that lead: the broken link comes first, since it needs two of them. */
    private void cutLinks() throws Exception {
        for (Fault fault : List.of(
                new NetworkFaults.Part(network, 1, 2),
                new NetworkFaults.Isolate(network, BROKERS, 3),
                new NetworkFaults.Mute(network, BROKERS, 1))) {
            awaitProgress(fault.begin());
            fault.end();
            cluster.awaitReady();
            awaitProgress("heal");
        }
    }

    private void restartBrokers() throws Exception {
        for (int id = 1; id <= BROKERS; id++) {
            cluster.stop(id);
            awaitProgress("stop broker " + id);
            // Only these steps are sure to have happened without the broker.
            awaitProgress("leave it stopped");
            cluster.startBroker(id);
            cluster.awaitReady();
        }
    }

    private void awaitProgress(String event) {
        Await.until(MAX_STALL, () -> "progress of " + behind() + " after: " + event, () -> behind().isEmpty());
        System.out.println(event + "; longest pauses: "
                + programs.stream().map(SteadyProgram::longestPause).toList());
        programs.forEach(SteadyProgram::reset);
    }

    private List<String> behind() {
        return programs.stream()
                .flatMap(program -> program.behind(STEPS).stream())
                .toList();
    }
}
