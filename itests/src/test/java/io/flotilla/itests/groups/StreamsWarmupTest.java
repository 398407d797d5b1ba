package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Screenshots;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment.TaskIds;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka Streams scales out over two zones. Screenshots of its topology go to {@code target/streams-screenshots}. */
@Tag("full")
final class StreamsWarmupTest {
    private static final String APP = "counts";
    private static final String INPUT = "counts-input";
    private static final int RECORDS = 1_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private Clients clients;
    private Admin admin;

    @Test
    void aTaskMovesAfterItsWarmupStandbysChangeZonesAndTheTopologyShows() throws Exception {
        String console = FreePorts.address();
        Map<String, String> properties = Map.of(
                "console.listener", console,
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "group.streams.initial.rebalance.delay.ms", "0",
                "group.streams.heartbeat.interval.ms", "500",
                "group.streams.acceptable.recovery.lag", "10");
        try (ProcessCluster cluster = ProcessCluster.start(1, TestDirectory.empty("streams-warmup"), properties)) {
            clients = new Clients(cluster.bootstrap());
            try (Admin opened = clients.admin()) {
                admin = opened;
                admin.createTopics(List.of(new NewTopic(INPUT, 2, (short) 1), new NewTopic(APP, 2, (short) 1)))
                        .all()
                        .get();
                scaleOut(new Cli(clients));
                assertThat(describe().topologyDescription().orElseThrow().subtopologies())
                        .hasSize(2);
            }
            assertDrawn("http://" + console + "/group/topology?id=" + APP);
            cluster.assertLogsClean();
        }
    }

    private void scaleOut(Cli cli) throws Exception {
        clients.produce(new TopicPartition(INPUT, 0), Clients.numbered("", RECORDS));
        try (ExactCounter first = instance("east-1", false);
                CommittedReader reader = new CommittedReader(clients, APP)) {
            StreamsApplicationsTest.awaitExactOutput(reader, APP, RECORDS, first);
            try (ExactCounter second = instance("east-2", true)) {
                Await.until(
                        PATIENCE,
                        () -> "a warm-up",
                        () -> !stateful("east-2", StreamsGroupMemberAssignment::warmupTasks)
                                .isEmpty());
                assertThat(cli.out("group describe " + APP)).containsPattern("Warm-up tasks(?s).*\\n1_1 ");
                assertThat(stateful("east-1", StreamsGroupMemberAssignment::activeTasks))
                        .containsExactly(0, 1);

                second.resume();
                Await.until(
                        PATIENCE,
                        () -> "the move",
                        () -> stateful("east-2", StreamsGroupMemberAssignment::activeTasks)
                                .contains(1));
                clients.produce(new TopicPartition(INPUT, 1), Clients.numbered("", RECORDS));
                StreamsApplicationsTest.awaitExactOutput(reader, APP, 2 * RECORDS, first, second);

                cli.out("group alter " + APP
                        + " --config streams.num.standby.replicas=1 --config streams.rack.aware.assignment.tags=zone");
                try (ExactCounter third = instance("west-1", false)) {
                    Await.until(
                            PATIENCE,
                            () -> "a copy of each task in the other zone",
                            () -> stateful("west-1", StreamsGroupMemberAssignment::activeTasks)
                                                    .size()
                                            + stateful("west-1", StreamsGroupMemberAssignment::standbyTasks)
                                                    .size()
                                    == 2);
                    assertThat(stateful("west-1", StreamsGroupMemberAssignment::standbyTasks))
                            .isNotEmpty();
                    third.assertNotFailed();
                }
            }
        }
    }

    private static void assertDrawn(String url) throws Exception {
        try (Browser browser = new Browser()) {
            Screenshots screenshots = new Screenshots(browser, Path.of("target", "streams-screenshots"));
            browser.open(url);
            assertThat(browser.find(".graph .source").getText()).contains("reads " + INPUT);
            assertThat(browser.text()).contains("Subtopology 1", "writes " + APP);
            screenshots.take("topology");
            assertThat(screenshots.problems()).isEmpty();
        }
    }

    private ExactCounter instance(String name, boolean paused) {
        return ExactCounter.inZone(clients.bootstrap(), INPUT, APP, name, name.substring(0, 4), paused);
    }

    /** Returns the partitions of the counting subtopology that an instance has in a role. */
    private List<Integer> stateful(String instance, Function<StreamsGroupMemberAssignment, List<TaskIds>> role)
            throws Exception {
        return describe().members().stream()
                .filter(member -> member.clientId().startsWith(instance))
                .flatMap(member -> role.apply(member.assignment()).stream())
                .filter(tasks -> tasks.subtopologyId().equals("1"))
                .flatMap(tasks -> tasks.partitions().stream())
                .toList();
    }

    private StreamsGroupDescription describe() throws Exception {
        var options = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
        return Clients.get(admin.describeStreamsGroups(List.of(APP), options).all())
                .get(APP);
    }
}
