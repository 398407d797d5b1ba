package io.flotilla.sim.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metrics.Metrics;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What scrapes say about partitions, topics and groups. Broker 2 coordinates the group; brokers 4 and 5 do not vote on the metadata. */
public class MetricsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String LAG_RECORDS = "flotilla_group_lag_records{group=\"g\",topic=\"t\"}";
    private static final String LAG_SECONDS = "flotilla_group_lag_seconds{group=\"g\",topic=\"t\"}";
    private static final String SIZE = "flotilla_topic_size_bytes{topic=\"t\"}";
    private static final String DROPPED = "flotilla_metrics_dropped_series";

    private CalmCluster cluster;
    private ScriptedProducer producer;

    private void start(Map<String, String> properties, Integer... replicas) {
        cluster = new CalmCluster(properties);
        cluster.start(5);
        producer = new ScriptedProducer(cluster);
        producer.createTopics(replicas);
    }

    private Map<String, Long> scrape(int broker) throws IOException {
        return scrape(cluster, broker);
    }

    public static Map<String, Long> scrape(CalmCluster cluster, int broker) throws IOException {
        cluster.run(1_000);
        Metrics metrics = cluster.broker(broker).metrics();
        cluster.await(metrics.refresh());
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        metrics.write(page);
        return page.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("flotilla_"))
                .collect(Collectors.toMap(line -> line.substring(0, line.lastIndexOf(' ')), line ->
                        (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')))));
    }

    private long produce(int broker, long timestampMs) {
        return produce(producer, broker, timestampMs);
    }

    /** Sends a batch of two records and returns its size. */
    public static long produce(ScriptedProducer producer, int broker, long timestampMs) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf batch = builder.append(timestampMs, "a", "1")
                    .append(timestampMs, "b", "2")
                    .build();
            long size = batch.readableBytes();
            ProduceRequest request = ProduceRequest.builder()
                    .transactionalId(null)
                    .acks((short) -1)
                    .timeoutMs(5_000)
                    .topicData(List.of(ProduceRequest.Topic.builder()
                            .name("t")
                            .partitionData(List.of(new ProduceRequest.Partition(0, batch)))
                            .build()))
                    .build();
            producer.ask(broker, request, 9, ProduceResponse.class);
            return size;
        }
    }

    private void commit(String group, long offset) {
        commit(producer, group, offset);
    }

    public static void commit(ScriptedProducer producer, String group, long offset) {
        commit(producer, group, 0, offset);
    }

    public static void commit(ScriptedProducer producer, String group, int partition, long offset) {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(group)
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .name("t")
                        .partitions(List.of(OffsetCommitRequest.Partition.builder()
                                .partitionIndex(partition)
                                .committedOffset(offset)
                                .build()))
                        .build()))
                .build();
        OffsetCommitResponse response = producer.ask(2, request, 8, OffsetCommitResponse.class);
        assertThat(response.topics().get(0).partitions().get(0).errorCode()).isZero();
    }

    /** Times are reported in whole seconds, so a difference depends on where in a second the cluster became ready. */
    private static Consumer<Long> about(long seconds) {
        return actual -> assertThat(actual).isBetween(seconds - 1, seconds + 1);
    }

    private long nowMs() throws IOException {
        return scrape(2).get("flotilla_group_lag_timestamp_seconds") * 1_000;
    }

    @Test
    void theCoordinatorReportsTheLagOfAPartitionOnAnotherBroker() throws IOException {
        start(Map.of(), 4);
        long nowMs = nowMs();
        produce(4, nowMs - 600_000);
        produce(4, nowMs - 60_000);
        commit("g", 1);
        assertThat(scrape(2)).containsEntry(LAG_RECORDS, 3L).hasEntrySatisfying(LAG_SECONDS, about(601));
        cluster.run(9_000);
        assertThat(scrape(2)).hasEntrySatisfying(LAG_SECONDS, about(611));
        commit("g", 2);
        assertThat(scrape(2)).containsEntry(LAG_RECORDS, 2L).hasEntrySatisfying(LAG_SECONDS, about(72));
        commit("g", 4);
        assertThat(scrape(2)).containsEntry(LAG_RECORDS, 0L).containsEntry(LAG_SECONDS, 0L);
        assertThat(scrape(4)).doesNotContainKey(LAG_RECORDS);

        cluster.broker(4).kill();
        cluster.run(3_000);
        assertThat(scrape(2)).doesNotContainKey(LAG_RECORDS).containsEntry("flotilla_group_lag_unknown_offsets", 1L);
    }

    @Test
    void aShorterRetentionFreesAnIdleGroupAtOnce() throws IOException {
        start(Map.of(), 4);
        commit("g", 0);
        for (int second = 0; second <= 60; second++) {
            cluster.run(1_000);
        }
        assertThat(scrape(2)).containsKey(LAG_RECORDS);

        var oneMinute = new IncrementalAlterConfigsRequest.Config("offsets.retention.minutes", (byte) 0, "1");
        var allBrokers = new IncrementalAlterConfigsRequest.Resource((byte) 4, "", List.of(oneMinute));
        producer.ask(
                1,
                new IncrementalAlterConfigsRequest(List.of(allBrokers), false),
                1,
                IncrementalAlterConfigsResponse.class);
        assertThat(scrape(2)).doesNotContainKey(LAG_RECORDS).containsEntry("flotilla_group_coordinator_heap_bytes", 0L);
    }

    @Test
    void aShareGroupLagsFromItsStartOffset() throws IOException {
        start(Map.of("share.coordinator.state.topic.num.partitions", "1"), 4);
        produce(4, nowMs() - 600_000);
        AlterShareGroupOffsetsRequest reset = new AlterShareGroupOffsetsRequest(
                "g",
                List.of(new AlterShareGroupOffsetsRequest.Topic(
                        "t", List.of(new AlterShareGroupOffsetsRequest.Partition(0, 1)))));
        assertThat(AclCluster.errors(producer.ask(2, reset, 0, AlterShareGroupOffsetsResponse.class)))
                .isEmpty();
        Map<String, Long> scrape = scrape(2);
        assertThat(scrape).containsEntry(LAG_RECORDS, 1L);
        assertThat(scrape.get(LAG_SECONDS)).isBetween(601L, 610L);
    }

    @Test
    void aTransactionMarkerIsNoLag() throws IOException {
        start(Map.of(), 4);
        assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.await(producer.produce(4, 12, 0))).isEqualTo(ErrorCode.NONE);
        assertThat(producer.end(5, true)).isEqualTo(ErrorCode.NONE);
        commit("g", 1);
        cluster.run(5_000);
        assertThat(scrape(2)).containsEntry(LAG_RECORDS, 0L).containsEntry(LAG_SECONDS, 0L);
        produce(4, nowMs() - 60_000);
        assertThat(scrape(2)).containsEntry(LAG_RECORDS, 2L).containsEntry(LAG_SECONDS, 61L);
    }

    @Test
    void partitionsBecomeUnderReplicatedThenReachTheMinimumThenGoOffline() throws IOException {
        start(Map.of(), 1, 2, 3, 4, 5);
        assertThat(health()).containsExactly(0L, 0L, 0L);
        assertThat(scrape(5))
                .containsEntry("flotilla_metadata_leader_id", (long) cluster.leaderOf("__cluster_metadata-0"));
        cluster.broker(5).kill();
        assertThat(health()).containsExactly(1L, 0L, 0L);
        cluster.broker(4).kill();
        assertThat(health()).containsExactly(1L, 1L, 0L);
        cluster.broker(3).kill();
        assertThat(health()).containsExactly(0L, 0L, 1L);
    }

    private List<Long> health() throws IOException {
        cluster.run(5_000);
        Map<String, Long> scrape = scrape(1);
        return List.of(
                scrape.get("flotilla_partitions_under_replicated"),
                scrape.get("flotilla_partitions_at_minimum"),
                scrape.get("flotilla_partitions_offline"));
    }

    @Test
    void minInSyncReplicasRaisesTheMinimum() throws IOException {
        start(Map.of("min.insync.replicas", "3"), 1, 4, 5);
        cluster.broker(5).kill();
        assertThat(health()).containsExactly(1L, 0L, 0L);
        assertThat(scrape(1)).containsEntry("flotilla_partitions_under_minimum", 1L);
    }

    @Test
    void aTopicsTrafficIsCountedOnceAndEndsWithTheTopic() throws IOException {
        start(Map.of(), 4, 5, 1);
        long bytes = produce(4, 1) + produce(4, 1);
        FetchRequest fetch = FetchRequest.builder()
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic("t")
                        .partitions(List.of(FetchRequest.Partition.builder()
                                .partitionMaxBytes(1 << 20)
                                .build()))
                        .build()))
                .build();
        producer.ask(4, fetch, 12, FetchResponse.class);
        cluster.run(6_000);
        assertThat(scrape(4))
                .containsEntry("flotilla_topic_produced_bytes_total{topic=\"t\"}", bytes)
                .containsEntry("flotilla_topic_produced_records_total{topic=\"t\"}", 4L)
                .containsEntry("flotilla_topic_fetched_bytes_total{topic=\"t\"}", bytes)
                .containsEntry("flotilla_commit_seconds_count", 2L)
                .containsEntry("flotilla_elections_won_total", 1L)
                .doesNotContainKey("flotilla_partition_leading{partition=\"0\",topic=\"t\"}");
        assertThat(scrape(5)).containsEntry("flotilla_topic_produced_bytes_total{topic=\"t\"}", 0L);
        assertThat(scrape(5).get(SIZE)).isGreaterThanOrEqualTo(bytes);
        producer.deleteTopic("t");
        assertThat(scrape(4)).doesNotContainKey(SIZE);
    }

    @Test
    void errorsOfPartitionsAndOfForwardedRequestsAreCountedByCode() throws IOException {
        start(Map.of(), 4);
        produce(5, 1);
        CreateTopicsRequest again = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .build()))
                .build();
        producer.ask(5, again, 7, CreateTopicsResponse.class);
        assertThat(scrape(5))
                .containsEntry("flotilla_response_errors_total{api=\"Produce\",error=\"NOT_LEADER_OR_FOLLOWER\"}", 1L)
                .containsEntry(
                        "flotilla_response_errors_total{api=\"CreateTopics\",error=\"TOPIC_ALREADY_EXISTS\"}", 1L);
    }

    @Test
    void theLimitDropsPartitionsBeforeTopicsAndGroups() throws IOException {
        // Broker 2 has three series of the group and four of each of its two topics; its partitions would take seven.
        start(Map.of("metrics.per.partition.enable", "true", "metrics.max.series", "11"), 2, 4, 5);
        commit("g", 0);
        assertThat(scrape(2)).containsKeys(LAG_RECORDS, SIZE).containsEntry(DROPPED, 7L);
        assertThat(scrape(4))
                .containsEntry("flotilla_partition_leading{partition=\"0\",topic=\"t\"}", 0L)
                .containsEntry(DROPPED, 0L);
    }

    @Test
    void abandonedGroupsGiveWayToTopicsAndToRecentGroups() throws IOException {
        start(Map.of("metrics.max.series", "20"), 2, 4, 5);
        for (int run = 0; run < 30; run++) {
            commit("abandoned-" + run, 0);
        }
        commit("g", 0);
        assertThat(scrape(2)).containsKeys(LAG_RECORDS, SIZE).containsEntry(DROPPED, 51L);
    }

    @Test
    void groupIdsAreEscapedAndOverlongOnesDropped() throws IOException {
        start(Map.of("metrics.per.partition.enable", "true"), 4);
        commit("a\"\n", 0);
        commit("x".repeat(256), 0);
        assertThat(scrape(2))
                .containsKey("flotilla_group_partition_lag_records{group=\"a\\\"\\n\",partition=\"0\",topic=\"t\"}")
                .containsEntry(DROPPED, 3L);
    }
}
