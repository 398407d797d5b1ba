package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka Streams with {@code group.protocol=streams} and {@code exactly_once_v2}, and Kafka's tool for such groups. */
@ExtendWith(SharedCluster.class)
final class StreamsApplicationsTest {
    private static final int RECORDS = 100;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void twoInstancesShareTasksKeepStandbysAndKnowEachOther(Clients clients) throws Exception {
        String app = "shared-counts";
        prepare(clients, app, Map.of("streams.num.standby.replicas", "1"));
        try (ExactCounter first = instance(clients, app, "first");
                ExactCounter second = instance(clients, app, "second");
                CommittedReader reader = new CommittedReader(clients, app)) {
            awaitExactOutput(reader, app, RECORDS, first, second);

            Await.untilAsserted(() -> assertThat(first.instances()).hasSize(2).allSatisfy(instance -> {
                assertThat(instance.topicPartitions()).hasSize(2);
                assertThat(instance.standbyTopicPartitions()).isNotEmpty();
            }));
            StreamsGroupDescription group = describe(clients, app);
            assertThat(group.members()).hasSize(2);
            assertThat(group.subtopologies()).hasSize(2);
        }
    }

    @Test
    @Tag("full")
    void anApplicationMovesFromTheClassicProtocolAndKafkasToolManagesIt(Clients clients) throws Exception {
        String app = "moved-counts";
        prepare(clients, app, Map.of());
        Command tool = KafkaTools.tool("org.apache.kafka.tools.streams.StreamsGroupCommand")
                .and("--bootstrap-server", clients.bootstrap());
        Command group = tool.and("--group", app);
        try (CommittedReader reader = new CommittedReader(clients, app)) {
            try (ExactCounter classic = new ExactCounter(clients, input(app), app)) {
                awaitExactOutput(reader, app, RECORDS, classic);
            }
            clients.produce(new TopicPartition(input(app), 1), Clients.numbered("", RECORDS));
            try (ExactCounter moved = instance(clients, app, "moved")) {
                awaitExactOutput(reader, app, 2 * RECORDS, moved);
                assertThat(output(tool.and("--list", "--state"))).containsPattern(app + "\\s+Stable");
                assertThat(output(group.and("--describe", "--members"))).contains("ACTIVE: 0:[0,1]");
                assertThat(output(group.and("--describe", "--verbose")))
                        .containsPattern(input(app) + "\\s+1\\s+" + RECORDS + "\\s");
            }
        }
        assertThat(output(group.and("--reset-offsets", "--input-topic", input(app), "--to-offset", "7", "--execute")))
                .containsPattern(input(app) + "\\s+0\\s+7");
        assertThat(output(group.and("--delete", "--delete-all-internal-topics")))
                .contains("successful");
        assertThat(output(tool.and("--list"))).doesNotContain(app);
    }

    @Test
    @Tag("full")
    void outputIsExactAlthoughInstancesAndBrokersAreKilled() throws Exception {
        String app = "killed-counts";
        Path directory = TestDirectory.empty("streams-groups");
        Map<String, String> properties = Map.of(
                "transaction.state.log.num.partitions", "5",
                "group.streams.session.timeout.ms", "10000",
                "group.streams.heartbeat.interval.ms", "1000");
        try (ProcessCluster cluster = ProcessCluster.start(3, directory, properties)) {
            Clients clients = new Clients(cluster.bootstrap());
            prepare(clients, app, Map.of("streams.num.standby.replicas", "1"));
            Command instance = KafkaTools.tool(ExactCounter.class.getName()).and(clients.bootstrap(), input(app), app);
            Command one = instance.and(directory.resolve("one").toString());
            Command two = instance.and(directory.resolve("two").toString());
            try (Background first = new Background(one, directory.resolve("one.log"));
                    Background second = new Background(two, directory.resolve("two.log"));
                    KafkaProducer<String, String> producer = clients.producer(Map.of());
                    CommittedReader reader = new CommittedReader(clients, app)) {
                Load load = new Load(app, producer, reader);
                load.awaitProgress("after the start", first, second);
                first.kill();
                load.awaitProgress("without the first instance", second);
                first.start(one);
                for (int id = 1; id <= 3; id++) {
                    cluster.kill(id);
                    load.awaitProgress("without broker " + id, first, second);
                    cluster.startBroker(id);
                    cluster.awaitReady();
                }
                second.kill();
                load.awaitProgress("without the second instance", first);
                load.assertExactOutput();
                Await.until("the group is stable", () -> describe(clients, app).groupState() == GroupState.STABLE);
            }
            cluster.assertNoLeaksAndNoErrors();
        }
    }

    /** Feeds the application while the test waits, so that each fault meets open transactions. */
    private static final class Load {
        private final String app;
        private final KafkaProducer<String, String> producer;
        private final CommittedReader reader;
        private final List<Future<RecordMetadata>> sent = new ArrayList<>();

        Load(String app, KafkaProducer<String, String> producer, CommittedReader reader) {
            this.app = app;
            this.producer = producer;
            this.reader = reader;
        }

        /** Waits until most of the new input is counted. With an instance gone, that takes a rebalance. */
        void awaitProgress(String when, Background... running) {
            int goal = RECORDS + sent.size();
            Await.until(PATIENCE, () -> "output " + when, () -> {
                for (Background instance : running) {
                    instance.assertNotFailed();
                }
                for (int partition = 0; partition < 2; partition++) {
                    sent.add(producer.send(
                            new ProducerRecord<>(input(app), partition, null, String.valueOf(sent.size()))));
                }
                reader.poll();
                int count = reader.records(app).size();
                return count > goal && count - goal > (RECORDS + sent.size() - goal) * 3 / 4;
            });
        }

        void assertExactOutput() throws Exception {
            for (Future<RecordMetadata> record : sent) {
                record.get();
            }
            awaitExactOutput(reader, app, RECORDS + sent.size());
        }
    }

    private static String input(String app) {
        return app + "-input";
    }

    /** Creates the topics, writes the first records, and configures the group before it exists. */
    private static void prepare(Clients clients, String app, Map<String, String> settings) throws Exception {
        clients.createTopic(input(app), 2);
        clients.createTopic(app, 2);
        clients.produce(new TopicPartition(input(app), 0), Clients.numbered("", RECORDS));
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, app);
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        try (Admin admin = clients.admin()) {
            Clients.get(admin.incrementalAlterConfigs(Map.of(group, changes)).all());
            assertThat(Clients.get(admin.describeConfigs(List.of(group)).all())
                            .get(group)
                            .entries())
                    .filteredOn(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG)
                    .extracting(ConfigEntry::name)
                    .containsExactlyInAnyOrderElementsOf(settings.keySet());
        }
    }

    private static ExactCounter instance(Clients clients, String app, String name) {
        return ExactCounter.inStreamsGroup(
                clients.bootstrap(), input(app), app, TestDirectory.empty("streams-" + name));
    }

    static void awaitExactOutput(CommittedReader reader, String app, int records, ExactCounter... instances)
            throws Exception {
        Await.until(
                PATIENCE,
                () -> records + " counts; there are " + reader.records(app).size(),
                () -> {
                    List.of(instances).forEach(ExactCounter::assertNotFailed);
                    reader.poll();
                    return reader.records(app).size() >= records;
                });
        reader.readToEnd();
        ExactCounter.assertExact(reader.records(app), records);
    }

    private static StreamsGroupDescription describe(Clients clients, String app) throws Exception {
        try (Admin admin = clients.admin()) {
            return Clients.get(admin.describeStreamsGroups(List.of(app)).all()).get(app);
        }
    }

    private static String output(Command command) {
        return command.run().orFail().output();
    }
}
