package io.flotilla.broker.controller;

import static io.flotilla.wire.frame.ErrorCode.BROKER_ID_NOT_REGISTERED;
import static io.flotilla.wire.frame.ErrorCode.INVALID_CONFIG;
import static io.flotilla.wire.frame.ErrorCode.INVALID_REQUEST;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.properties.ShareStart;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.rules.NewSettings;
import io.flotilla.broker.controller.rules.SubscriptionRules;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigChangesTest {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte CLIENT_METRICS = 16;
    private static final byte GROUP = 32;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private final Controllers controller = Controllers.withBrokers(2);

    @BeforeEach
    void createTopic() {
        controller.run(machine -> machine.createTopics(CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .configs(List.of(new CreateTopicsRequest.Config("retention.ms", "1000")))
                        .build()))
                .build()));
    }

    @Test
    void setsAndTakesBackSingleValues() {
        assertThat(change(TOPIC, "t", op(SET, "segment.ms", "60000"), op(DELETE, "retention.ms", null)))
                .isEqualTo(NONE);
        assertThat(topicConfigs()).containsExactly(Map.entry("segment.ms", "60000"));
    }

    @Test
    void takingBackWhatIsNotSetIsFine() {
        assertThat(change(TOPIC, "t", op(DELETE, "segment.ms", null))).isEqualTo(NONE);
    }

    @Test
    void replacingForgetsWhatIsNotNamed() {
        assertThat(replace(TOPIC, "t", "segment.ms", "60000")).isEqualTo(NONE);
        assertThat(topicConfigs()).containsExactly(Map.entry("segment.ms", "60000"));
        assertThat(replace(TOPIC, "t")).isEqualTo(NONE);
        assertThat(topicConfigs()).isEmpty();
    }

    @Test
    void listsGrowFromTheirDefaultAndShrink() {
        change(TOPIC, "t", op(APPEND, "cleanup.policy", "compact"));
        assertThat(topicConfigs()).containsEntry("cleanup.policy", "delete,compact");
        change(TOPIC, "t", op(APPEND, "cleanup.policy", "compact"));
        assertThat(topicConfigs()).containsEntry("cleanup.policy", "delete,compact");
        change(TOPIC, "t", op(SUBTRACT, "cleanup.policy", "delete"));
        assertThat(topicConfigs()).containsEntry("cleanup.policy", "compact");
        change(TOPIC, "t", op(SUBTRACT, "cleanup.policy", "compact"));
        assertThat(topicConfigs()).containsEntry("cleanup.policy", "");
        assertThat(change(TOPIC, "t", op(APPEND, "cleanup.policy", "shrink"))).isEqualTo(INVALID_CONFIG);
        assertThat(change(TOPIC, "t", op(APPEND, "retention.ms", "5"))).isEqualTo(INVALID_CONFIG);
        assertThat(change(TOPIC, "t", op(APPEND, "no.such.list", "5"))).isEqualTo(INVALID_CONFIG);
    }

    @Test
    void oneBadValueLeavesTheResourceAsItWas() {
        assertThat(change(TOPIC, "t", op(SET, "segment.ms", "60000"), op(SET, "retention.ms", "-2")))
                .isEqualTo(INVALID_CONFIG);
        assertThat(topicConfigs()).containsExactly(Map.entry("retention.ms", "1000"));
    }

    @Test
    void valuesThatContradictWhatIsSetAreRefused() {
        assertThat(change(TOPIC, "t", op(SET, "max.compaction.lag.ms", "10"))).isEqualTo(NONE);
        assertThat(change(TOPIC, "t", op(SET, "min.compaction.lag.ms", "11"))).isEqualTo(INVALID_CONFIG);
    }

    @Test
    void refusesWhatMakesNoSense() {
        assertThat(change(TOPIC, "none", op(SET, "segment.ms", "1"))).isEqualTo(UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(change(TOPIC, "t", op(SET, "segment.ms", null))).isEqualTo(INVALID_REQUEST);
        assertThat(change(TOPIC, "t", op((byte) 9, "segment.ms", "1"))).isEqualTo(INVALID_REQUEST);
        assertThat(change(TOPIC, "t", op(SET, "segment.ms", "1"), op(DELETE, "segment.ms", null)))
                .isEqualTo(INVALID_REQUEST);
        assertThat(change(GROUP, "", op(SET, "x", "1"))).isEqualTo(INVALID_REQUEST);
        assertThat(change(BROKER, "x", op(SET, "message.max.bytes", "1"))).isEqualTo(INVALID_REQUEST);
        assertThat(change(BROKER, "7", op(SET, "message.max.bytes", "1"))).isEqualTo(BROKER_ID_NOT_REGISTERED);
        assertThat(change(BROKER, "", op(SET, "no.such", "1"))).isEqualTo(INVALID_CONFIG);
        assertThat(change(BROKER, "", op(SET, "log.dirs", "elsewhere"))).isEqualTo(INVALID_REQUEST);
        assertThat(replace(TOPIC, "t", "segment.ms", null)).isEqualTo(INVALID_REQUEST);
        assertThat(controller.image().clusterConfigs()).isEmpty();
    }

    @Test
    void settingsOfKafkaAreAcceptedUnlessIgnoringThemIsUnsafe() {
        assertThat(change(TOPIC, "t", op(SET, "unclean.leader.election.enable", "true")))
                .isEqualTo(NONE);
        assertThat(change(TOPIC, "t", op(SET, "local.retention.ms", "3600000"))).isEqualTo(NONE);
        assertThat(change(BROKER, "", op(SET, "num.replica.fetchers", "4"))).isEqualTo(NONE);
        assertThat(change(BROKER, "1", op(SET, "log.cleaner.threads", "2"))).isEqualTo(NONE);
        assertThat(controller.image().clusterConfigs()).containsEntry("num.replica.fetchers", "4");

        assertThat(change(BROKER, "", op(SET, "num.replica.fetchers", "many"))).isEqualTo(INVALID_REQUEST);
        assertThat(change(BROKER, "", op(SET, "transaction.max.timeout.ms", "1")))
                .isEqualTo(INVALID_REQUEST);
        assertThat(change(BROKER, "", op(APPEND, "metric.reporters", "com.example.Reporter")))
                .isEqualTo(INVALID_REQUEST);
        assertThat(change(BROKER, "1", op(SET, "listener.name.external.ssl.keystore.password", "x")))
                .isEqualTo(INVALID_REQUEST);
        assertThat(change(BROKER, "", op(SET, "ssl.truststore.location", "other.pem")))
                .isEqualTo(INVALID_REQUEST);
    }

    @Test
    void oneWarningNamesTheNewSettingsWithoutEffect() {
        try (LoggedLines logged = new LoggedLines(NewSettings.class)) {
            change(TOPIC, "t", op(SET, "unclean.leader.election.enable", "true"), op(SET, "preallocate", "true"));
            change(TOPIC, "t", op(SET, "segment.ms", "1"));
            change(BROKER, "1", op(SET, "num.io.threads", "4"), op(SET, "message.max.bytes", "2000"));

            assertThat(logged.lines())
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .contains(
                                            "Topic t", "preallocate", "unclean.leader.election.enable", "does nothing"),
                            line -> assertThat(line)
                                    .contains("Broker 1", "num.io.threads")
                                    .doesNotContain("message.max.bytes"));
        }
    }

    @Test
    void valuesBelowTheMinimumCountAsTheMinimum() {
        assertThat(change(TOPIC, "t", op(SET, "retention.bytes", "-2"))).isEqualTo(NONE);
        assertThat(change(BROKER, "", op(SET, "log.index.interval.bytes", "0"))).isEqualTo(NONE);
        TopicConfig config = TopicConfig.of(
                topicConfigs(),
                new ConfigLayers(new TreeMap<>(), controller.image().clusterConfigs(), new TreeMap<>()));
        assertThat(config.retentionBytes()).isEqualTo(-1);
        assertThat(config.indexIntervalBytes()).isEqualTo(256);
    }

    @Test
    void aGroupHasItsOwnSettingsUntilTheLastOneGoes() {
        assertThat(change(GROUP, "g", op(SET, "share.auto.offset.reset", "by_duration:PT1M")))
                .isEqualTo(NONE);
        assertThat(groupConfig("g", Map.of()).delivery().start()).isEqualTo(new ShareStart.ByDuration(60_000));
        assertThat(groupConfig("other", Map.of()).delivery().start()).isEqualTo(new ShareStart.Latest());
        assertThat(controller.image().configuredGroups()).containsExactly("g");
        assertThat(replace(GROUP, "g")).isEqualTo(NONE);
        assertThat(controller.image().configuredGroups()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "no.such.key, 1",
        "consumer.session.timeout.ms, 44999",
        "streams.heartbeat.interval.ms, 15001",
        "streams.num.standby.replicas, 3",
        "share.delivery.count.limit, many",
        "share.auto.offset.reset, none",
        "share.auto.offset.reset, by_duration:-PT1S",
        "errors.deadletterqueue.topic.name, __consumer_offsets",
        "errors.deadletterqueue.topic.name, a/b"
    })
    void aGroupsValuesAreChecked(String name, String value) {
        assertThat(change(GROUP, "g", op(SET, name, value))).isEqualTo(INVALID_CONFIG);
    }

    @Test
    void aGroupsValueIsClampedToTheBrokersBoundsAndOtherwiseTheBrokersApplies() {
        change(GROUP, "g", op(SET, "consumer.session.timeout.ms", "60000"));
        change(BROKER, "", op(SET, "group.consumer.assignment.interval.ms", "7"));

        Map<String, String> file =
                Map.of("group.consumer.max.session.timeout.ms", "50000", "group.consumer.heartbeat.interval.ms", "100");
        assertThat(groupConfig("g", file).consumer()).isEqualTo(new GroupConfig.Timing(50_000, 100, 7));
    }

    @ParameterizedTest
    @CsvSource({
        "share.redelivery.backoff.ms, 900001, 0 to 900000",
        "share.redelivery.backoff.ms, 1s, 0 to 900000",
        "share.redelivery.backoff.max.ms, 999, 1000 to 900000",
        "share.delivery.delay.ms, -1, 0 to 604800000",
        "share.delivery.count.limit, 11, at least 2 .* at most 10 ",
        "share.delivery.count.limit, 100, at least 2 .* at most 10 "
    })
    void aRefusalOfAGroupsValueNamesTheAllowedRange(String name, String value, String range) {
        change(GROUP, "g", op(SET, "share.redelivery.backoff.ms", "1000"));
        var request = new IncrementalAlterConfigsRequest(List.of(resource(GROUP, "g", op(SET, name, value))), false);
        IncrementalAlterConfigsResponse response = controller.run(machine -> machine.alterConfigs(request));
        assertThat(response.responses().get(0).errorMessage()).contains(name).containsPattern(range);
    }

    private GroupConfig groupConfig(String groupId, Map<String, String> file) {
        return GroupConfig.of(
                controller.image().groupConfigs(groupId),
                new ConfigLayers(new TreeMap<>(), controller.image().clusterConfigs(), new TreeMap<>(file)));
    }

    @Test
    void subscriptionsEndWithTheirLastSetting() {
        assertThat(change(CLIENT_METRICS, "", op(SET, "metrics", "a"))).isEqualTo(INVALID_REQUEST);
        assertThat(change(CLIENT_METRICS, "s", op(APPEND, "metrics", "a"))).isEqualTo(NONE);
        assertThat(change(CLIENT_METRICS, "s", op(APPEND, "metrics", "b"))).isEqualTo(NONE);
        assertThat(controller.image().clientMetrics()).isEqualTo(Map.of("s", Map.of("metrics", "a,b")));
        assertThat(change(CLIENT_METRICS, "s", op(DELETE, "metrics", null))).isEqualTo(NONE);
        assertThat(controller.image().clientMetrics()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "no.such.key, 1, INVALID_REQUEST",
        "interval.ms, 99, INVALID_REQUEST",
        "interval.ms, 3600001, INVALID_REQUEST",
        "interval.ms, soon, INVALID_CONFIG",
        "metrics, 'a,,b', INVALID_CONFIG",
        "match, client_id, INVALID_CONFIG",
        "match, user=alice, INVALID_CONFIG",
        "match, client_id=a=b, INVALID_CONFIG",
        "match, client_id=(, INVALID_CONFIG",
        "match, client_id=a{1000}b{1000}c{1000}, INVALID_CONFIG"
    })
    void aSubscriptionsValuesAreChecked(String name, String value, ErrorCode error) {
        assertThat(change(CLIENT_METRICS, "s", op(SET, name, value))).isEqualTo(error);
    }

    @Test
    void oneRequestCannotExceedTheLimitOnSubscriptions() {
        controller.run(machine -> machine.alterConfigs(IncrementalAlterConfigsRequest.builder()
                .resources(IntStream.range(0, 300)
                        .mapToObj(i -> resource(CLIENT_METRICS, "s" + i, op(SET, "metrics", "*")))
                        .toList())
                .build()));

        assertThat(controller.image().clientMetrics()).hasSize(SubscriptionRules.MAX_SUBSCRIPTIONS);
        assertThat(change(CLIENT_METRICS, "more", op(SET, "metrics", "*"))).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(change(CLIENT_METRICS, "s0", op(SET, "metrics", "a"))).isEqualTo(NONE);
    }

    @Test
    void brokersAreConfiguredAloneOrTogether() {
        assertThat(change(BROKER, "", op(SET, "message.max.bytes", "2000"))).isEqualTo(NONE);
        assertThat(change(BROKER, "1", op(SET, "message.max.bytes", "3000"))).isEqualTo(NONE);
        assertThat(controller.image().clusterConfigs()).containsExactly(Map.entry("message.max.bytes", "2000"));
        assertThat(controller.image().brokerConfigs(1)).containsExactly(Map.entry("message.max.bytes", "3000"));
        assertThat(controller.image().brokerConfigs(0)).isEmpty();
        assertThat(replace(BROKER, "1")).isEqualTo(NONE);
        assertThat(controller.image().brokerConfigs(1)).isEmpty();
    }

    @Test
    void resourcesOfOneRequestAreDecidedAlone() {
        IncrementalAlterConfigsResponse response =
                controller.run(machine -> machine.alterConfigs(IncrementalAlterConfigsRequest.builder()
                        .resources(List.of(
                                resource(TOPIC, "t", op(SET, "segment.ms", "1")),
                                resource(TOPIC, "none", op(SET, "segment.ms", "1")),
                                resource(BROKER, "", op(SET, "message.max.bytes", "5")),
                                resource(BROKER, "", op(SET, "message.max.bytes", "6"))))
                        .build()));
        assertThat(response.responses())
                .extracting(resource -> ErrorCode.of(resource.errorCode()))
                .containsExactly(NONE, UNKNOWN_TOPIC_OR_PARTITION, INVALID_REQUEST, INVALID_REQUEST);
    }

    @Test
    void validatingChangesNothing() {
        int before = controller.log.size();
        controller.run(machine -> machine.alterConfigs(IncrementalAlterConfigsRequest.builder()
                .resources(List.of(resource(TOPIC, "t", op(SET, "segment.ms", "1"))))
                .validateOnly(true)
                .build()));
        assertThat(controller.log).hasSize(before);
    }

    @Test
    void whatDoesNotChangeIsNotWritten() {
        int before = controller.log.size();
        assertThat(change(TOPIC, "t", op(SET, "retention.ms", "1000"))).isEqualTo(NONE);
        assertThat(controller.log).hasSize(before);
    }

    private Map<String, String> topicConfigs() {
        return controller.image().topic("t").configs();
    }

    private ErrorCode change(byte type, String name, IncrementalAlterConfigsRequest.Config... changes) {
        IncrementalAlterConfigsResponse response =
                controller.run(machine -> machine.alterConfigs(IncrementalAlterConfigsRequest.builder()
                        .resources(List.of(resource(type, name, changes)))
                        .build()));
        IncrementalAlterConfigsResponse.Resource result = response.responses().get(0);
        assertThat(result.errorMessage() == null).isEqualTo(result.errorCode() == NONE.code());
        return ErrorCode.of(result.errorCode());
    }

    private static IncrementalAlterConfigsRequest.Resource resource(
            byte type, String name, IncrementalAlterConfigsRequest.Config... changes) {
        return new IncrementalAlterConfigsRequest.Resource(type, name, Arrays.asList(changes));
    }

    private static IncrementalAlterConfigsRequest.Config op(byte operation, String name, String value) {
        return new IncrementalAlterConfigsRequest.Config(name, operation, value);
    }

    private ErrorCode replace(byte type, String name, String... entry) {
        List<AlterConfigsRequest.Config> configs =
                entry.length == 0 ? List.of() : List.of(new AlterConfigsRequest.Config(entry[0], entry[1]));
        AlterConfigsResponse response = controller.run(machine -> machine.alterConfigs(AlterConfigsRequest.builder()
                .resources(List.of(new AlterConfigsRequest.Resource(type, name, configs)))
                .build()));
        return ErrorCode.of(response.responses().get(0).errorCode());
    }
}
