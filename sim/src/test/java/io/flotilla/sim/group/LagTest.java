package io.flotilla.sim.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.monitor.MetricsTest;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.DescribeLagRequest;
import io.flotilla.wire.message.DescribeLagResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What counts as lag, in the metrics and for the commands alike. Broker 2 coordinates the group, and broker 4 leads the partition. */
@Tag("ci")
class LagTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String RECORDS = "flotilla_group_lag_records{group=\"g\",topic=\"t\"}";
    private static final String SECONDS = "flotilla_group_lag_seconds{group=\"g\",topic=\"t\"}";
    private static final long UNKNOWN = -1;

    private final CalmCluster cluster = new CalmCluster(Map.of("log.cleaner.backoff.ms", "500"));
    private final ScriptedProducer producer = new ScriptedProducer(cluster);

    @BeforeEach
    void start() {
        cluster.start(5);
        producer.createTopics(4);
    }

    private List<DescribeLagResponse.Partition> describe() {
        return producer.ask(2, new DescribeLagRequest(List.of("g"), "", false), 0, DescribeLagResponse.class)
                .partitions();
    }

    private void assertLag(long records) throws IOException {
        // The second scrape builds on the first one's search.
        for (int scrapes = 0; scrapes < 2; scrapes++) {
            Map<String, Long> scrape = MetricsTest.scrape(cluster, 2);
            assertThat(scrape.getOrDefault(RECORDS, UNKNOWN)).isEqualTo(records);
            assertThat(scrape.getOrDefault(SECONDS, 0L) > 0).as("has an age").isEqualTo(records > 0);
            assertThat(describe()).singleElement().satisfies(lag -> {
                assertThat(lag.records()).isEqualTo(records);
                assertThat(lag.ageMs() >= 0).as("has an age").isEqualTo(records > 0);
            });
        }
    }

    private void produceTwo() throws IOException {
        long nowMs = MetricsTest.scrape(cluster, 2).get("flotilla_group_lag_timestamp_seconds") * 1_000;
        MetricsTest.produce(producer, 4, nowMs);
        cluster.run(1_000);
    }

    private void commit(long offset) {
        MetricsTest.commit(producer, "g", offset);
    }

    private void join() {
        join("g", "m");
    }

    private void join(String group, String member) {
        var join = ConsumerGroupHeartbeatRequest.builder()
                .groupId(group)
                .memberId(member)
                .rebalanceTimeoutMs(10_000)
                .topicPartitions(List.of())
                .subscribedTopicNames(List.of("t"))
                .build();
        assertThat(producer.ask(2, join, 1, ConsumerGroupHeartbeatResponse.class)
                        .errorCode())
                .isZero();
    }

    private void growTo(int partitions) {
        var topic = CreatePartitionsRequest.Topic.builder()
                .name("t")
                .count(partitions)
                .assignments(Collections.nCopies(partitions - 1, new CreatePartitionsRequest.Assignment(List.of(4))))
                .build();
        producer.ask(1, new CreatePartitionsRequest(List.of(topic), 5_000, false), 2, CreatePartitionsResponse.class);
    }

    private void trim(long offset) {
        var topic = new DeleteRecordsRequest.Topic("t", List.of(new DeleteRecordsRequest.Partition(0, offset)));
        producer.ask(4, new DeleteRecordsRequest(List.of(topic), 5_000), 2, DeleteRecordsResponse.class);
    }

    @Test
    void deletedRecordsDoNotCount() throws IOException {
        produceTwo();
        produceTwo();
        commit(1);
        assertLag(3);
        trim(2);
        assertLag(2);
        trim(4);
        assertLag(0);
    }

    @Test
    void compactedOffsetsDoNotCount() throws IOException {
        produceTwo();
        produceTwo();
        commit(0);
        assertLag(4);
        var settings = Stream.of("cleanup.policy=compact", "max.compaction.lag.ms=1000", "delete.retention.ms=1000")
                .map(setting -> setting.split("=", 2))
                .map(setting -> new IncrementalAlterConfigsRequest.Config(setting[0], (byte) 0, setting[1]))
                .toList();
        var topic = new IncrementalAlterConfigsRequest.Resource((byte) 2, "t", settings);
        producer.ask(
                1, new IncrementalAlterConfigsRequest(List.of(topic), false), 1, IncrementalAlterConfigsResponse.class);
        cluster.run(10_000);
        assertLag(2);
    }

    @Test
    void anOpenTransactionCountsUntilItAborts() throws IOException {
        commit(0);
        assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.await(producer.produce(4, 12, 0))).isEqualTo(ErrorCode.NONE);
        assertLag(1);
        assertThat(describe().get(0).stableOffset()).isZero();
        assertThat(producer.end(5, false)).isEqualTo(ErrorCode.NONE);
        assertLag(0);

        assertThat(cluster.await(producer.produce(4, 12, 0))).isEqualTo(ErrorCode.NONE);
        assertThat(producer.end(5, true)).isEqualTo(ErrorCode.NONE);
        assertLag(2);
        assertThat(describe().get(0).firstOffset()).isEqualTo(2);
    }

    @Test
    void aGroupThatNeverCommitsHasNoSeriesAndCommandsCountSinceItsAssignment() throws IOException {
        produceTwo();
        join();
        assertThat(describe().get(0).records()).isEqualTo(UNKNOWN);
        produceTwo();
        assertThat(describe().get(0).records()).isEqualTo(2);
        assertThat(MetricsTest.scrape(cluster, 2)).doesNotContainKeys(RECORDS, SECONDS);
    }

    @Test
    void anEmptyPartitionWithoutACommitHasNoLag() {
        join();
        assertThat(describe().get(0).records()).isZero();
    }

    @Test
    void groupsShareOneSearchInAQuietPartition() throws IOException {
        growTo(16);
        produceTwo();
        List<String> groups = IntStream.range(0, 20).mapToObj(i -> "job-" + i).toList();
        for (String group : groups) {
            MetricsTest.commit(producer, group, 1, 0);
            join(group, "m");
            cluster.run(10);
        }
        String requests = "flotilla_request_seconds_count{api=\"MeasureLag\"}";
        long before = MetricsTest.scrape(cluster, 4).get(requests);
        var lags = producer.ask(2, new DescribeLagRequest(groups, "", false), 0, DescribeLagResponse.class);

        assertThat(lags.partitions()).hasSize(20 * 16);
        assertThat(MetricsTest.scrape(cluster, 4).get(requests) - before).isEqualTo(2);
    }

    @Test
    void aPartitionWithoutACommitCountsOnlyNewRecordsAndKeepsThemThroughARebalance() throws IOException {
        growTo(2);
        produceTwo();
        MetricsTest.commit(producer, "g", 1, 0);
        join();
        assertThat(MetricsTest.scrape(cluster, 2)).containsEntry(RECORDS, 0L);

        produceTwo();
        join("g", "second");
        assertThat(MetricsTest.scrape(cluster, 2)).containsEntry(RECORDS, 2L);
        assertThat(describe())
                .extracting(DescribeLagResponse.Partition::records)
                .containsExactly(2L, 0L);
    }

    @Test
    void aCommitBeyondTheEndLagsOnceTheEndPassesIt() throws IOException {
        commit(3);
        produceTwo();
        assertLag(0);
        produceTwo();
        assertLag(1);
    }

    @Test
    void aPartitionWithoutALeaderHasNoFigure() throws IOException {
        commit(0);
        assertLag(0);
        cluster.broker(4).kill();
        cluster.run(3_000);
        assertThat(describe()).isEmpty();
    }
}
