package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicPolicyTest extends SettingRequests {
    private static final String RULES = """
            [{"match": "s-free"},
             {"match": "s-.*", "partitions": "..4", "replication-factor": "3..",
              "settings": {"retention.ms": "1000..604800000", "cleanup.policy": ["delete", "delete,compact"], "write.caching": [false]}},
             {"match": "long", "settings": {"retention.ms": "1000..", "local.retention.ms": ["..5000", -1]}},
             {"match": "[^u].*", "refuse": "Ask first"}]""";

    @BeforeEach
    void setRules() {
        create(topic("s-old", 9, 1, "retention.ms=7"));
        create("old");
        assertThat(alter(CLUSTER, SET, "topic.rules", RULES)).isNull();
        assertThat(create("s-a", "retention.ms=2000")).isNull();
    }

    @Test
    void theFirstMatchDecides() {
        assertThat(create(topic("s-free", 9, 1))).isNull();
        assertThat(create(topic("unmatched", 9, 1))).isNull();
        assertThat(create("xs-a")).endsWith("Ask first");
        assertThat(create(topic("s-b", 5, 1, "write.caching=TRUE")))
                .isEqualTo(
                        "Topic 's-b' breaks the topic rule for 's-.*': partitions must be ..4, not 5; replication-factor must be 3.., not 1;"
                                + " write.caching must be false, not TRUE");
        assertThat(controller.image().topic("s-b")).isNull();
    }

    @Test
    void theEffectiveResultIsJudged() {
        assertThat(alter("s-a", SUBTRACT, "cleanup.policy", "delete")).endsWith("not empty");
        assertThat(alter("s-a", SET, "cleanup.policy", "compact, delete")).isNull();
        assertThat(alter("s-a", SUBTRACT, "cleanup.policy", "delete")).endsWith("not compact");
        alter(CLUSTER, SET, "log.retention.ms", "5");
        assertThat(Arrays.asList(create("s-b"), replace("s-a"), alter("s-a", DELETE, "retention.ms", null)))
                .allMatch(refusal -> refusal.endsWith("not 5 (the default)"));
    }

    @Test
    void minusOneIsInfiniteAndMinusTwoIsTheRetention() {
        assertThat(alter("s-a", SET, "retention.ms", "-1")).endsWith("not -1");
        assertThat(create("long", "retention.ms=6000")).contains("local.retention.ms must be ..5000 or -1, not 6000");
        assertThat(create("long", "retention.ms=-1")).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyWayToAValueIsChecked(boolean onlyValidates) {
        validateOnly = onlyValidates;
        assertThat(create(TopicCreator.withDefaults("automatic"))).endsWith("Ask first");
        var onOneBroker = List.of(new CreateTopicsRequest.Assignment(0, List.of(0)));
        assertThat(create(new CreateTopicsRequest.Topic("s-b", -1, (short) -1, onOneBroker, List.of())))
                .endsWith("not 1");
        assertThat(replace("s-a", "retention.ms=999")).endsWith("not 999");
        assertThat(grow("s-a", 5)).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(grow("s-a", 4)).isEqualTo(ErrorCode.NONE);
        assertThat(move("s-a", 0)).isEqualTo(ErrorCode.POLICY_VIOLATION);
    }

    @Test
    void anOldTopicIsRefusedOnlyAValueThatChanges() {
        assertThat(replace("s-old", "retention.ms= 7", "segment.ms=5")).isNull();
        assertThat(replace("s-old", "retention.ms=8")).endsWith("not 8");
        assertThat(move("s-old", 2)).isEqualTo(ErrorCode.NONE);
        assertThat(replace("old", "retention.ms=8")).isNull();
        assertThat(grow("old", 2)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void internalTopicsAndRestoresPass() {
        assertThat(create(TopicCreator.withDefaults("__consumer_offsets"))).isNull();
        assertThat(create("_schemas", "cleanup.policy=compact")).isNull();
        var restore = ClusterRestoreRecord.builder()
                .topicId(new UUID(1, 2))
                .sourceTopicId(new UUID(3, 4))
                .build();
        assertThat(controller
                        .run(machine -> machine.restoreTopic(topic("s-b", 9, 1), restore, true))
                        .errorMessage())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            null | must be a JSON list
            [{ | must be a JSON list
            [null] | rule 1: expected names
            [{}] | needs a match
            [{"match": "*"}] | not a valid regular expression
            [{"match": "a", "refuse": false}] | takes a message
            [{"match": "a", "replicas": 3}] | unknown key
            [{"match": "a", "partitions": "5..1"}] | is no range
            [{"match": "a", "partitions": []}] | at least one value
            [{"match": "a", "settings": {"retension.ms": 1}}] | did you mean retention.ms?
            [{"match": "a", "settings": {"write.caching": "false.."}}] | only numbers have ranges
            """)
    void badRulesAreRefused(String rules, String problem) {
        assertThat(alter(CLUSTER, SET, "topic.rules", rules)).contains(problem);
    }

    @Test
    void rulesAreBoundedAndBelongToTheCluster() {
        assertThat(alter(CLUSTER, SET, "topic.rules", "[".repeat(30_000))).contains("must be a JSON list");
        assertThat(alter(CLUSTER, SET, "topic.rules", "[".repeat(40_000))).contains("at most 32000 bytes");
        assertThat(alter("1", SET, "topic.rules", RULES)).contains("for all brokers");
    }

    private ErrorCode grow(String topic, int count) {
        var request = new CreatePartitionsRequest(
                List.of(new CreatePartitionsRequest.Topic(topic, count, null)), 0, validateOnly);
        return ErrorCode.of(controller
                .run(machine -> machine.createPartitions(request))
                .results()
                .get(0)
                .errorCode());
    }

    private ErrorCode move(String topic, int broker) {
        var partition = new AlterPartitionReassignmentsRequest.Partition(0, List.of(broker));
        var request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(topic, List.of(partition))))
                .build();
        var response = controller.run(machine -> machine.alterReassignments(request));
        return ErrorCode.of(response.responses().get(0).partitions().get(0).errorCode());
    }
}
