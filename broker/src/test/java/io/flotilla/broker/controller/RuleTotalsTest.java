package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.rules.RuleTotals;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DescribeTopicRulesResponse;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RuleTotalsTest extends SettingRequests {
    private static final String RULES = """
            [{"match": "s-free"}, {"match": "s-.*", "total-partitions": 10, "total-size": "900"}, {"match": "p-.*", "total-partitions": 4}]""";
    private static final String COMPACT = "cleanup.policy=compact";

    @BeforeEach
    void setRules() {
        assertThat(setRules(RULES)).isNull();
    }

    @Test
    void aRefusalSaysTheLimitTheUseAndWhatToDo() {
        assertThat(create(topic("s-a", 2, 3, "retention.bytes=100"))).isNull();
        assertThat(create(topic("s-b", 9, 1, COMPACT)))
                .endsWith("total-partitions is 10, the rule's topics have 2, and this adds 9."
                        + " Use fewer partitions, delete a topic, or ask an administrator to raise the total");
        assertThat(create("s-b", "retention.bytes=101"))
                .contains("total-size is 900 B, the settings of the rule's topics allow 600 B, and this adds 303 B");
        assertThat(create("s-b", "retention.bytes=100")).isNull();
    }

    @Test
    void aTopicCountsOnlyForTheRuleThatDecidesIt() {
        assertThat(create(topic("s-free", 20, 3))).isNull();
        assertThat(create(topic("p-a", 4, 3))).isNull();
        assertThat(create(topic("s-a", 10, 3, COMPACT))).isNull();
        assertThat(create(TopicCreator.withDefaults("p-automatic"))).contains("total-partitions is 4");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.bytes=10 | 30
            retention.bytes=10 cleanup.policy=compact,delete | 30
            retention.bytes=10 cleanup.policy=compact | 0
            retention.bytes=10 retention.hold.bytes=5 | 30
            retention.bytes=10 retention.hold.bytes=5 retention.hold.groups=g | 45
            retention.bytes=10 iceberg.hold.bytes=7 iceberg.mode=raw | 51
            retention.bytes=10 iceberg.hold.bytes=7 iceberg.mode=raw retention.hold.bytes=5 retention.hold.groups=g | 51
            retention.bytes=10 remote.storage.enable=true local.retention.bytes=1 | 30
            """)
    void theSizeIsWhatSettingsAllowOnAllReplicas(String settings, long bytes) {
        assertThat(create("s-a", settings.split(" "))).isNull();
        assertThat(sales().bytes()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.ms=1",
                "retention.bytes=-5",
                "cleanup.policy=compact,delete",
                "cleanup.policy= retention.bytes=1",
                "remote.storage.enable=true local.retention.bytes=1",
                "retention.bytes=1 retention.hold.groups=g",
                "retention.bytes=9223372036854775807 retention.hold.groups=g",
                "retention.bytes=6148914691236517206"
            })
    void noSettingEvadesTheSize(String settings) {
        assertThat(create("s-a", settings.split(" "))).contains("total-size");
        assertThat(create("s-a", "retention.bytes=1")).isNull();
        assertThat(replace("s-a", settings.split(" "))).contains("total-size");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theChangesOfOneRequestAddUp(boolean onlyValidates) {
        create("s-a", "retention.bytes=100");
        create("s-b", "retention.bytes=100");
        create("p-a");
        create("p-b");
        validateOnly = onlyValidates;

        assertThat(refused(grow(3, "p-a", "p-b"))).containsExactly(false, true);
        assertThat(refused(resize(150, "s-a", "s-b"))).containsExactly(false, false);
        assertThat(refused(resize(100, "s-a", "s-b"))).containsExactly(false, false);
        assertThat(refused(resize(200, "s-a", "s-b"))).containsExactly(false, true);
        assertThat(refused(createAll(List.of(
                        topic("s-c", 5, 1, COMPACT), topic("s-d", 5, 1, COMPACT), topic("s-e", 3, 1, COMPACT)))))
                .containsExactly(false, true, false);
        assertThat(sales().partitions()).isEqualTo(onlyValidates ? 2 : 10);
    }

    @Test
    void addedPartitionsAndReplicasCountTheirSize() {
        create(topic("s-a", 3, 1, "retention.bytes=150"));

        assertThat(grow(7, "s-a").get(0)).contains("this adds 600 B");
        assertThat(refused(replicate("s-a", List.of(0, 1, 2)))).containsExactly(false, true, true);
        assertThat(sales().bytes()).isEqualTo(750);
    }

    @Test
    void aTeamOverItsTotalsCanShrinkDeleteAndChangeOtherSettings() {
        setRules("[]");
        create(topic("s-large", 12, 3, "retention.bytes=1000"));
        create("s-unlimited");
        setRules(RULES);

        assertThat(sales().unlimited()).isEqualTo(1);
        assertThat(alter("s-large", SET, "retention.bytes", "1001")).contains("total-size");
        assertThat(grow(2, "s-unlimited").get(0)).contains("without a limit");

        assertThat(alter("s-large", SET, "retention.bytes", "999")).isNull();
        assertThat(alter("s-large", SET, "retention.ms", "5")).isNull();
        assertThat(replicate("s-large", List.of(1))).containsOnlyNulls();
        assertThat(alter("s-unlimited", SET, "retention.ms", "5")).isNull();
        assertThat(alter("s-unlimited", SET, "retention.bytes", "100")).isNull();
        delete("s-large");
        assertThat(create("s-new", "retention.bytes=200")).isNull();
    }

    @Test
    void theBrokersDefaultsCount() {
        alter(CLUSTER, SET, "log.retention.bytes", "100");
        assertThat(create("s-a")).isNull();
        assertThat(alter(CLUSTER, SET, "log.retention.bytes", "400")).isNull();
        assertThat(sales().bytes()).isEqualTo(1200);
    }

    @Test
    void aRestoredTopicPassesAndThenCounts() {
        var restore = ClusterRestoreRecord.builder()
                .topicId(new UUID(1, 2))
                .sourceTopicId(new UUID(3, 4))
                .build();
        controller.run(machine -> machine.restoreTopic(topic("p-restored", 9, 1), restore, false));

        assertThat(create("p-a")).contains("the rule's topics have 9");
    }

    @Test
    void theFirstCountRunsInSlicesWhileTopicsChange() {
        controller.machine.loaded();
        setRules("[]");
        createAll(IntStream.range(0, 2_000)
                .mapToObj(i -> topic("s-" + i, 1, 1, "retention.bytes=1"))
                .toList());
        setRules(RULES);

        assertThat(controller.runTimer()).isTrue();
        delete("s-0");
        delete("s-999");
        alter("s-998", SET, "retention.bytes", "0");
        int slices = 1;
        while (controller.runTimer()) {
            slices++;
        }

        assertThat(slices).isBetween(2, 20);
        assertThat(sales().partitions()).isEqualTo(1_998);
        assertThat(sales().bytes()).isEqualTo(1_997);
    }

    @Test
    void afterAnyChangesTheTotalsHoldAndEqualAFreshCount() {
        SplittableRandom random = new SplittableRandom(7);
        for (int step = 0; step < 300; step++) {
            String name = "s-" + random.nextInt(6);
            switch (random.nextInt(5)) {
                case 0 -> create(topic(name, random.nextInt(1, 4), 1, "retention.bytes=" + random.nextInt(100)));
                case 1 -> resize(random.nextInt(300), name);
                case 2 -> grow(random.nextInt(1, 8), name);
                case 3 -> replicate(name, List.of(0, 1, 2));
                default -> delete(name);
            }
            var layers = new ConfigLayers(new TreeMap<>(), new TreeMap<>(stored(CLUSTER)), new TreeMap<>());
            assertThat(sales())
                    .usingRecursiveComparison()
                    .ignoringCollectionOrder()
                    .isEqualTo(new RuleTotals(controller.image(), layers)
                            .describe()
                            .rules()
                            .get(1));
            assertThat(sales().partitions()).isBetween(0L, 10L);
            assertThat(sales().bytes()).isBetween(0L, 900L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1.5", "\"1..4\"", "\"1GiB\"", "[1]", "null", "\"99999999999999999999\""})
    void aTotalIsOneNumber(String total) {
        assertThat(setRules("[{\"match\": \"a\", \"total-size\": " + total + "}]"))
                .contains("rule 1: total-size");
    }

    private String setRules(String json) {
        return alter(CLUSTER, SET, "topic.rules", json);
    }

    private DescribeTopicRulesResponse.Rule sales() {
        return controller.run(ClusterController::describeTopicRules).rules().get(1);
    }

    private static List<Boolean> refused(List<String> errors) {
        return errors.stream().map(Objects::nonNull).toList();
    }

    private List<String> createAll(List<CreateTopicsRequest.Topic> topics) {
        var request = new CreateTopicsRequest(topics, 0, validateOnly);
        return controller.run(machine -> machine.createTopics(request)).topics().stream()
                .map(CreateTopicsResponse.Topic::errorMessage)
                .toList();
    }

    private List<String> grow(int count, String... topics) {
        var request = new CreatePartitionsRequest(
                Stream.of(topics)
                        .map(topic -> new CreatePartitionsRequest.Topic(topic, count, null))
                        .toList(),
                0,
                validateOnly);
        return controller.run(machine -> machine.createPartitions(request)).results().stream()
                .map(CreatePartitionsResponse.Topic::errorMessage)
                .toList();
    }

    private List<String> resize(int bytes, String... topics) {
        var settings = List.of(new AlterConfigsRequest.Config("retention.bytes", Integer.toString(bytes)));
        var request = new AlterConfigsRequest(
                Stream.of(topics)
                        .map(topic -> new AlterConfigsRequest.Resource((byte) 2, topic, settings))
                        .toList(),
                validateOnly);
        return controller.run(machine -> machine.alterConfigs(request)).responses().stream()
                .map(AlterConfigsResponse.Resource::errorMessage)
                .toList();
    }

    /** Moves the first three partitions. */
    private List<String> replicate(String topic, List<Integer> brokers) {
        var partitions = IntStream.range(0, 3)
                .mapToObj(partition -> new AlterPartitionReassignmentsRequest.Partition(partition, brokers))
                .toList();
        var request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(topic, partitions)))
                .build();
        return controller.run(machine -> machine.alterReassignments(request)).responses().get(0).partitions().stream()
                .map(AlterPartitionReassignmentsResponse.Partition::errorMessage)
                .toList();
    }

    private void delete(String topic) {
        var request = DeleteTopicsRequest.builder().topicNames(List.of(topic)).build();
        controller.run(machine -> machine.deleteTopics(request));
    }
}
