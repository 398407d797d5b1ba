package io.flotilla.cli.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.cli.ReportedReplicas;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flotilla partition}: what it makes of the answers of several brokers. */
class PartitionCommandTest extends CommandFixture {
    @Test
    void aPartitionThatNobodyKnowsCannotBeExplained() throws IOException {
        try (FakeKafka kafka = new FakeKafka()) {
            answerCluster(kafka, kafka.bootstrap());
            kafka.on(
                    ApiKey.DESCRIBE_REPLICAS,
                    DescribeReplicasRequest.class,
                    request -> DescribeReplicasResponse.builder().brokerId(1).build());
            assertThat(flotilla("partition", "explain", "order-0", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(out()).isEqualTo("order-0 is not known to any broker that answers.\n");
        }
    }

    /** Replicas that differ are an alarm; a broker that is down is none. */
    @Test
    void replicasThatDoNotAnswerAreNotSaidToDiffer() throws IOException {
        try (FakeKafka kafka = new FakeKafka()) {
            answerCluster(kafka, kafka.bootstrap(), "127.0.0.1:1");
            kafka.on(
                    ApiKey.DESCRIBE_REPLICAS,
                    DescribeReplicasRequest.class,
                    request -> ReportedReplicas.answer(
                            1,
                            ReportedReplicas.leading(1, 3, 0)
                                    .voters(List.of(1, 2))
                                    .assigned(List.of(1, 2))));
            kafka.on(
                    ApiKey.RANGE_CHECKSUM,
                    RangeChecksumRequest.class,
                    request -> RangeChecksumResponse.builder()
                            .firstIndex(request.firstIndex())
                            .lastIndex(1)
                            .build());

            assertThat(flotilla("partition", "verify", "orders-0", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(out())
                    .startsWith(
                            "orders-0: replicas on brokers [1, 2] could not all be compared\n  broker 2: unreachable: ");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "orders, UNKNOWN_TOPIC_OR_PARTITION, 0, true",
        "orders, NONE, 8, true",
        "orders, NONE, 7, false",
        "orders, TOPIC_AUTHORIZATION_FAILED, 0, false",
        "__cluster_metadata, UNKNOWN_TOPIC_OR_PARTITION, 0, false"
    })
    void verifyingAllSkipsOnlyATopicThatWasDeletedMeanwhile(String topic, ErrorCode lookup, int idNow, boolean skipped)
            throws IOException {
        try (FakeKafka kafka = new FakeKafka()) {
            answerCluster(kafka, kafka.bootstrap());
            DescribeReplicasResponse replicas = ReportedReplicas.answer(
                    1,
                    ReportedReplicas.leading(1, 3, 0)
                            .topic(topic)
                            .topicId(new UUID(0, 7))
                            .voters(List.of(1))
                            .assigned(List.of(1)));
            kafka.on(ApiKey.DESCRIBE_REPLICAS, DescribeReplicasRequest.class, request -> replicas);
            kafka.on(
                    ApiKey.RANGE_CHECKSUM,
                    RangeChecksumRequest.class,
                    request -> RangeChecksumResponse.builder()
                            .errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code())
                            .build());
            answerMetadata(
                    kafka,
                    MetadataResponse.Topic.builder()
                            .name(topic)
                            .errorCode(lookup.code())
                            .topicId(new UUID(0, idNow))
                            .build());

            assertThat(flotilla("partition", "verify", "--all", "-b", kafka.bootstrap()))
                    .isEqualTo(skipped ? 0 : 1);
            assertThat(skipped ? err() : out()).contains(skipped ? "skipped orders-0" : "could not all be compared");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void verifyingExcusesOnlyAReplicaThatMovedMeanwhile(boolean moved) throws IOException {
        try (FakeKafka kafka = new FakeKafka()) {
            answerCluster(kafka, kafka.bootstrap(), "127.0.0.1:1");
            UUID id = new UUID(0, 7);
            List<Integer> before = List.of(1, 2);
            List<Integer> after = moved ? List.of(1) : before;
            AtomicReference<List<Integer>> members = new AtomicReference<>(before);
            kafka.on(
                    ApiKey.DESCRIBE_REPLICAS,
                    DescribeReplicasRequest.class,
                    request -> ReportedReplicas.answer(
                            1,
                            ReportedReplicas.leading(1, 3, 0)
                                    .topicId(id)
                                    .voters(members.get())
                                    .assigned(members.get())));
            kafka.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> {
                members.set(after);
                return RangeChecksumResponse.builder()
                        .firstIndex(request.firstIndex())
                        .lastIndex(1)
                        .build();
            });
            answerMetadata(
                    kafka,
                    MetadataResponse.Topic.builder()
                            .name("orders")
                            .topicId(id)
                            .partitions(List.of(MetadataResponse.Partition.builder()
                                    .replicaNodes(after)
                                    .build()))
                            .build());

            assertThat(flotilla("partition", "verify", "--all", "-b", kafka.bootstrap()))
                    .isEqualTo(moved ? 0 : 1);
            assertThat(out()).contains(moved ? "brokers [1] are the same" : "brokers [1, 2] could not all be compared");
        }
    }

    private static void answerMetadata(FakeKafka kafka, MetadataResponse.Topic topic) {
        HostPort address = HostPort.parse(kafka.bootstrap());
        kafka.on(
                ApiKey.METADATA,
                MetadataRequest.class,
                request -> MetadataResponse.builder()
                        .brokers(List.of(MetadataResponse.Broker.builder()
                                .nodeId(1)
                                .host(address.host())
                                .port(address.port())
                                .build()))
                        .topics(List.of(topic))
                        .build());
    }

    /** Retention leaves a log that ends where it begins, and that is not at offset 0. */
    @Test
    void anEmptiedPartitionIsComparedUpToWhereItEnds() throws IOException {
        try (FakeKafka kafka = new FakeKafka()) {
            answerCluster(kafka, kafka.bootstrap());
            kafka.on(
                    ApiKey.DESCRIBE_REPLICAS,
                    DescribeReplicasRequest.class,
                    request -> ReportedReplicas.answer(
                            1,
                            ReportedReplicas.leading(1, 3, 0).voters(List.of(1)).assigned(List.of(1))));
            kafka.on(
                    ApiKey.RANGE_CHECKSUM,
                    RangeChecksumRequest.class,
                    request -> RangeChecksumResponse.builder()
                            .firstIndex(45)
                            .lastIndex(44)
                            .firstOffset(40)
                            .endOffset(40)
                            .build());

            assertThat(flotilla("partition", "verify", "orders-0", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(out()).isEqualTo("orders-0: replicas on brokers [1] are the same up to offset 40 (0 bytes)\n");
        }
    }

    /** While records are written, followers hear a little later than the leader what is committed. */
    @Test
    void aFollowerThatIsOneEntryBehindIsComparedUpToThere() throws IOException {
        try (FakeKafka leader = new FakeKafka();
                FakeKafka follower = new FakeKafka()) {
            answerCluster(leader, leader.bootstrap(), follower.bootstrap());
            DescribeReplicasResponse replicas = ReportedReplicas.answer(
                    1, ReportedReplicas.leading(1, 3, 4).voters(List.of(1, 2)).assigned(List.of(1, 2)));
            leader.on(ApiKey.DESCRIBE_REPLICAS, DescribeReplicasRequest.class, request -> replicas);
            follower.on(
                    ApiKey.DESCRIBE_REPLICAS,
                    DescribeReplicasRequest.class,
                    request -> DescribeReplicasResponse.builder().brokerId(2).build());
            leader.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> checksum(request, 5, 77));
            follower.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> checksum(request, 4, 78));

            assertThat(flotilla("partition", "verify", "orders-0", "-b", leader.bootstrap()))
                    .isEqualTo(1);
            assertThat(out())
                    .isEqualTo("orders-0: replicas on brokers [1, 2] are NOT the same\n"
                            + "  broker 2, offsets 0 to 3: different: differs from 1 of 2 replicas\n");
        }
    }

    @Test
    void learnersOutvoteNoVoter() throws IOException {
        try (FakeKafka voter = new FakeKafka();
                FakeKafka second = new FakeKafka();
                FakeKafka third = new FakeKafka()) {
            answerCluster(voter, voter.bootstrap(), second.bootstrap(), third.bootstrap());
            DescribeReplicasResponse replicas = ReportedReplicas.answer(
                    1,
                    ReportedReplicas.leading(1, 3, 4)
                            .voters(List.of(1))
                            .learners(List.of(2, 3))
                            .assigned(List.of(1, 2, 3)));
            voter.on(ApiKey.DESCRIBE_REPLICAS, DescribeReplicasRequest.class, request -> replicas);
            voter.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> checksum(request, 4, 77));
            Map.of(2, second, 3, third).forEach((id, learner) -> {
                learner.on(
                        ApiKey.DESCRIBE_REPLICAS,
                        DescribeReplicasRequest.class,
                        request ->
                                DescribeReplicasResponse.builder().brokerId(id).build());
                learner.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> checksum(request, 4, 78));
            });

            assertThat(flotilla("partition", "verify", "orders-0", "-b", voter.bootstrap()))
                    .isEqualTo(1);
            assertThat(out()).contains("  broker 2, ", "  broker 3, ").doesNotContain("  broker 1, ");
        }
    }

    /** Where one has committed a part only of what is one batch for the other, no range can end; the third is compared all the same. */
    @Test
    void aFollowerThatStandsInTheMiddleOfAMergedBatchKeepsNobodyFromBeingCompared() throws IOException {
        try (FakeKafka leader = new FakeKafka();
                FakeKafka behind = new FakeKafka();
                FakeKafka different = new FakeKafka()) {
            answerCluster(leader, leader.bootstrap(), behind.bootstrap(), different.bootstrap());
            List<Integer> members = List.of(1, 2, 3);
            DescribeReplicasResponse replicas = ReportedReplicas.answer(
                    1, ReportedReplicas.leading(1, 3, 9).voters(members).assigned(members));
            leader.on(ApiKey.DESCRIBE_REPLICAS, DescribeReplicasRequest.class, request -> replicas);
            for (FakeKafka follower : List.of(behind, different)) {
                follower.on(
                        ApiKey.DESCRIBE_REPLICAS,
                        DescribeReplicasRequest.class,
                        request -> DescribeReplicasResponse.builder().build());
            }
            leader.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, PartitionCommandTest::merged);
            behind.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> checksum(request, 4, 77));
            different.on(ApiKey.RANGE_CHECKSUM, RangeChecksumRequest.class, request -> checksum(request, 9, 78));

            assertThat(flotilla("partition", "verify", "orders-0", "-b", leader.bootstrap()))
                    .isEqualTo(1);
            assertThat(out())
                    .startsWith("orders-0: replicas on brokers [1, 2, 3] are NOT the same\n")
                    .contains("broker 3, offsets 6 to 8: different")
                    .contains("broker 2: not compared");
        }
    }

    /** Of a leader whose entries 3 to 6 are one batch since it compacted them, and which has committed 9. */
    private static RangeChecksumResponse merged(RangeChecksumRequest request) {
        long first = Math.max(1, request.firstIndex());
        long wanted = request.lastIndex() >= 0 ? request.lastIndex() : first <= 6 ? 6 : 9;
        long last = wanted >= 3 && wanted < 6 ? 2 : wanted;
        return RangeChecksumResponse.builder()
                .startIndex(1)
                .commitIndex(9)
                .alteredIndex(6)
                .firstIndex(first)
                .lastIndex(last)
                .firstOffset(first - 1)
                .endOffset(last)
                .checksum(77)
                .build();
    }

    /** Without a leader, one that has little may be asked first. */
    @Test
    void whoHasCommittedLittleKeepsNobodyFromBeingCompared() throws IOException {
        try (FakeKafka behind = new FakeKafka();
                FakeKafka one = new FakeKafka();
                FakeKafka other = new FakeKafka()) {
            answerCluster(behind, behind.bootstrap(), one.bootstrap(), other.bootstrap());
            List<Integer> members = List.of(1, 2, 3);
            for (FakeKafka broker : List.of(behind, one, other)) {
                int id = List.of(behind, one, other).indexOf(broker) + 1;
                DescribeReplicasResponse replicas = ReportedReplicas.answer(
                        id,
                        ReportedReplicas.open(3, -1, id == 1 ? 4 : 9)
                                .voters(members)
                                .assigned(members));
                broker.on(ApiKey.DESCRIBE_REPLICAS, DescribeReplicasRequest.class, request -> replicas);
                broker.on(
                        ApiKey.RANGE_CHECKSUM,
                        RangeChecksumRequest.class,
                        request -> checksum(request, id == 1 ? 4 : 9, request.firstIndex() > 4 ? 77 + id : 77));
            }

            assertThat(flotilla("partition", "verify", "orders-0", "-b", behind.bootstrap()))
                    .isEqualTo(1);
            assertThat(out())
                    .startsWith("orders-0: replicas on brokers [1, 2, 3] are NOT the same\n")
                    .contains("broker 3, offsets 4 to 8: different")
                    .contains("broker 1: not compared");
        }
    }

    /** Of a replica that has committed so much and begins at entry 1. */
    private static RangeChecksumResponse checksum(RangeChecksumRequest request, long committed, long checksum) {
        boolean here = request.lastIndex() <= committed;
        long last = request.lastIndex() < 0 ? committed : request.lastIndex();
        return RangeChecksumResponse.builder()
                .errorCode((here ? ErrorCode.NONE : ErrorCode.OFFSET_OUT_OF_RANGE).code())
                .startIndex(1)
                .commitIndex(committed)
                .firstIndex(Math.max(1, request.firstIndex()))
                .lastIndex(last)
                .firstOffset(Math.max(1, request.firstIndex()) - 1)
                .endOffset(last)
                .checksum(checksum)
                .build();
    }

    /** Has a broker name those of its cluster, numbered from 1. */
    private static void answerCluster(FakeKafka kafka, String... addresses) {
        List<DescribeClusterResponse.Broker> brokers = new ArrayList<>();
        for (String address : addresses) {
            HostPort parsed = HostPort.parse(address);
            brokers.add(DescribeClusterResponse.Broker.builder()
                    .brokerId(brokers.size() + 1)
                    .host(parsed.host())
                    .port(parsed.port())
                    .build());
        }
        kafka.on(
                ApiKey.DESCRIBE_CLUSTER,
                DescribeClusterRequest.class,
                request -> DescribeClusterResponse.builder()
                        .clusterId("c")
                        .brokers(brokers)
                        .build());
    }
}
