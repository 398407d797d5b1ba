package io.flotilla.itests.memory;

import static io.flotilla.broker.metadata.TopicNames.CONSUMER_OFFSETS;
import static io.flotilla.broker.metadata.TopicNames.TRANSACTION_STATE;
import static io.flotilla.itests.memory.FloodedCluster.TIMEOUT_MS;
import static io.flotilla.itests.memory.FloodedCluster.WIDE;
import static io.flotilla.itests.memory.FloodedCluster.WIDE_PARTITIONS;

import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.SyncGroupRequest;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Fills the coordinators. Each kind of state takes a part of its pool, and the last takes the rest. */
final class CoordinatorFloods {
    private static final int CLIENTS = 8;
    private static final int MANY_CLIENTS = 32;
    private static final int ORDINARY_COUNT = 1_000;
    private static final int UNTIL_REFUSED = Integer.MAX_VALUE;
    private static final int LONG_ID_CHARS = 30_000;
    private static final int MEMBER_BYTES = 400_000;
    private static final int SESSION_MS = 1_800_000;

    private CoordinatorFloods() {}

    /** Pads a prefix. One character beyond Latin-1 makes the text take twice as much heap as it takes in a request. */
    static String wide(String prefix, int chars) {
        return prefix + "\u2019" + "x".repeat(chars - prefix.length() - 1);
    }

    static void ordinaryGroups(FloodedCluster cluster) {
        groups(cluster, MANY_CLIENTS, ORDINARY_COUNT, n -> "run-" + n, (to, id) -> commit(cluster, to, id, 50, ""));
    }

    static void longGroupIds(FloodedCluster cluster) {
        int count = cluster.count(16, 2 * LONG_ID_CHARS);
        groups(
                cluster,
                CLIENTS,
                count,
                n -> wide("long-" + n, LONG_ID_CHARS),
                (to, id) -> commit(cluster, to, id, 1, ""));
    }

    static void largeOffsets(FloodedCluster cluster) {
        String metadata = wide("", 4_000);
        groups(cluster, CLIENTS, UNTIL_REFUSED, n -> "job-" + n, (to, id) -> commit(cluster, to, id, 50, metadata));
    }

    static void largeMembers(FloodedCluster cluster) {
        groups(cluster, 2, cluster.count(32, 2 * MEMBER_BYTES), n -> "classic-" + n, CoordinatorFloods::joinAndSync);
    }

    static void largeSubscriptions(FloodedCluster cluster) {
        List<String> topics =
                IntStream.range(0, 2_000).mapToObj(n -> "topic-" + n).toList();
        int count = ORDINARY_COUNT / 50;
        groups(
                cluster,
                2,
                count,
                n -> "consumer-" + n,
                (to, id) -> to.call(
                                ConsumerGroupHeartbeatRequest.builder()
                                        .groupId(id)
                                        .memberId("member")
                                        .rebalanceTimeoutMs(SESSION_MS)
                                        .subscribedTopicNames(topics)
                                        .topicPartitions(List.of())
                                        .build(),
                                TIMEOUT_MS)
                        .errorCode());
        groups(
                cluster,
                2,
                count,
                n -> "queue-" + n,
                (to, id) -> to.call(
                                ShareGroupHeartbeatRequest.builder()
                                        .groupId(id)
                                        .memberId("member")
                                        .subscribedTopicNames(topics)
                                        .build(),
                                TIMEOUT_MS)
                        .errorCode());
    }

    static void shareState(FloodedCluster cluster) {
        var starts = new AlterShareGroupOffsetsRequest.Topic(
                WIDE,
                IntStream.range(0, WIDE_PARTITIONS)
                        .mapToObj(partition -> new AlterShareGroupOffsetsRequest.Partition(partition, 0))
                        .toList());
        groups(
                cluster,
                CLIENTS,
                ORDINARY_COUNT / 20,
                n -> "share-" + n,
                (to, id) -> to.call(new AlterShareGroupOffsetsRequest(id, List.of(starts)), TIMEOUT_MS)
                        .errorCode());
    }

    static void ordinaryIds(FloodedCluster cluster) {
        ids(cluster, MANY_CLIENTS, ORDINARY_COUNT, n -> "sink-" + n);
    }

    static void longIds(FloodedCluster cluster) {
        ids(cluster, CLIENTS, UNTIL_REFUSED, n -> wide("task-" + n, LONG_ID_CHARS));
    }

    private static void groups(
            FloodedCluster cluster,
            int clients,
            int count,
            IntFunction<String> prefix,
            BiFunction<BrokerConnection, String, Short> create) {
        cluster.flood(
                clients,
                count,
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                (to, broker, n) -> create.apply(to, cluster.idOn(broker, CONSUMER_OFFSETS, prefix.apply(n))));
    }

    private static void ids(FloodedCluster cluster, int clients, int count, IntFunction<String> prefix) {
        cluster.flood(
                clients,
                count,
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                (to, broker, n) -> to.call(
                                InitProducerIdRequest.builder()
                                        .transactionalId(cluster.idOn(broker, TRANSACTION_STATE, prefix.apply(n)))
                                        .transactionTimeoutMs(TIMEOUT_MS)
                                        .build(),
                                TIMEOUT_MS)
                        .errorCode());
    }

    private static short commit(
            FloodedCluster cluster, BrokerConnection to, String group, int partitions, String metadata) {
        List<OffsetCommitRequest.Partition> offsets = IntStream.range(0, partitions)
                .mapToObj(partition -> new OffsetCommitRequest.Partition(partition, 1, -1, metadata))
                .toList();
        var topic = new OffsetCommitRequest.Topic(WIDE, cluster.topic(WIDE).topicId(), offsets);
        return to.call(
                        OffsetCommitRequest.builder()
                                .groupId(group)
                                .topics(List.of(topic))
                                .build(),
                        TIMEOUT_MS)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode();
    }

    private static short joinAndSync(BrokerConnection to, String group) {
        byte[] bytes = new byte[MEMBER_BYTES];
        JoinGroupResponse joined = to.call(
                JoinGroupRequest.builder()
                        .groupId(group)
                        .groupInstanceId("static")
                        .sessionTimeoutMs(SESSION_MS)
                        .rebalanceTimeoutMs(SESSION_MS)
                        .protocolType("custom")
                        .protocols(List.of(new JoinGroupRequest.Protocol("any", bytes)))
                        .build(),
                TIMEOUT_MS);
        if (joined.errorCode() != ErrorCode.NONE.code()) {
            return joined.errorCode();
        }
        return to.call(
                        SyncGroupRequest.builder()
                                .groupId(group)
                                .protocolType("custom")
                                .protocolName("any")
                                .generationId(joined.generationId())
                                .memberId(joined.memberId())
                                .assignments(List.of(new SyncGroupRequest.Assignment(joined.memberId(), bytes)))
                                .build(),
                        TIMEOUT_MS)
                .errorCode();
    }
}
