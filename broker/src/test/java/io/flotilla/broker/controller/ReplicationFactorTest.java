package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.controller.rules.EvenFactorPolicy;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The default replication factor, and what {@code even.replication.factor.policy} makes of even ones. */
class ReplicationFactorTest {
    private static Controllers cluster(int brokers, String policy) {
        return Controllers.withBrokers(brokers, Map.of("even.replication.factor.policy", policy));
    }

    private static CreateTopicsResponse.Topic create(Controllers cluster, String name, int factor, Integer... brokers) {
        CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(-1)
                .replicationFactor((short) factor)
                .assignments(
                        brokers.length == 0
                                ? List.of()
                                : List.of(new CreateTopicsRequest.Assignment(0, List.of(brokers))))
                .build();
        CreateTopicsRequest request =
                CreateTopicsRequest.builder().topics(List.of(topic)).build();
        return cluster.run(machine -> machine.createTopics(request)).topics().get(0);
    }

    private static ErrorCode reassign(Controllers cluster, Integer... brokers) {
        AlterPartitionReassignmentsRequest request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                        "t", List.of(new AlterPartitionReassignmentsRequest.Partition(0, List.of(brokers))))))
                .build();
        return ErrorCode.of(cluster.run(machine -> machine.alterReassignments(request))
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .errorCode());
    }

    private static void assertRefused(CreateTopicsResponse.Topic result, String advice) {
        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(result.errorMessage()).contains("even.replication.factor.policy", advice);
    }

    @ParameterizedTest
    @CsvSource({"1, , 1", "2, , 1", "3, , 3", "5, , 3", "3, 1, 1", "5, 5, 5"})
    void theDefaultIsThreeWithThreeVotersUnlessItIsSet(int voters, String set, short expected) {
        Map<String, String> properties = new TreeMap<>();
        properties.put(
                "controller.quorum.voters",
                IntStream.range(0, voters)
                        .mapToObj(id -> id + "@127.0.0.1:" + (9092 + id))
                        .collect(Collectors.joining(",")));
        if (set != null) {
            properties.put("default.replication.factor", set);
        }
        assertThat(create(Controllers.withBrokers(voters, properties), "t", -1).replicationFactor())
                .isEqualTo(expected);
    }

    @Test
    void twoReplicasAreAcceptedWithAWarning() {
        Controllers cluster = Controllers.withBrokers(5);
        try (LoggedLines log = new LoggedLines(EvenFactorPolicy.class)) {
            assertThat(create(cluster, "placed", 2).replicationFactor()).isEqualTo((short) 2);
            create(cluster, "listed", -1, 0, 1);
            create(cluster, "t", 3);
            assertThat(reassign(cluster, 0, 1)).isEqualTo(ErrorCode.NONE);
            assertThat(log.lines())
                    .map(line -> line.substring(0, line.indexOf(" has 2 replicas")))
                    .containsExactly("Topic placed", "Topic listed", "Partition t-0");
        }
    }

    @Test
    void roundUpAddsAReplicaWhereTheControllerPlacesThem() {
        Controllers cluster = cluster(4, "round-up");
        assertThat(create(cluster, "two", 2).replicationFactor()).isEqualTo((short) 3);
        assertThat(cluster.image().topic("two").replicas().get(0)).hasSize(3);
        assertThat(create(cluster, "one", 1).replicationFactor()).isEqualTo((short) 1);
        assertThat(create(cluster, "listed", -1, 0, 1).replicationFactor()).isEqualTo((short) 2);
        assertRefused(create(cluster, "four", 4), "ask for 3 or add a broker");
    }

    @Test
    void refuseCoversPlacedAndListedReplicasAndReassignments() {
        Controllers cluster = cluster(5, "refuse");
        assertRefused(create(cluster, "t", 2), "Use 1 or 3");
        assertRefused(create(cluster, "t", 4), "Use 3 or 5");
        assertRefused(create(cluster, "t", -1, 0, 1), "Use 1 or 3");
        assertThat(create(cluster, "t", 3).replicationFactor()).isEqualTo((short) 3);
        assertThat(reassign(cluster, 0, 1)).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(reassign(cluster, 2, 3, 4)).isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({"refuse", "round-up"})
    void groupsWorkOnTwoBrokersWhateverThePolicy(String policy) {
        assertThat(create(cluster(2, policy), TopicNames.CONSUMER_OFFSETS, 2).replicationFactor())
                .isEqualTo((short) 2);
    }
}
