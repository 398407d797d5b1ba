package io.flotilla.sim.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.LoggedWarnings;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.WrongVariant;
import io.flotilla.sim.monitor.MetricsTest;
import io.flotilla.sim.oracles.HoldOracle;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retention and real coordinators. Broker 3 leads the topic, which has five records and a marker, and broker 2 coordinates the groups. */
class RetentionHoldTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final Partition PARTITION = new Partition(ScriptedProducer.TOPIC, 0);
    private static final int LEADER = 3;
    private static final int COORDINATOR = ScriptedProducer.GROUP_COORDINATOR;

    private final CalmCluster cluster = new CalmCluster(Map.of(
            "log.retention.ms",
            "-1",
            "log.retention.check.interval.ms",
            "500",
            "offsets.retention.minutes",
            "1",
            "offsets.retention.check.interval.ms",
            "5000"));
    private final ScriptedProducer producer = new ScriptedProducer(cluster);

    private void start() {
        cluster.start(3);
        producer.createTopics(LEADER);
        cluster.createTopic("__share_group_state", 1);
        assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
        producer.addPartitions(3, PARTITION.topic());
        for (int sequence = 0; sequence < 5; sequence++) {
            assertThat(cluster.await(producer.produce(LEADER, 9, sequence))).isEqualTo(ErrorCode.NONE);
        }
        assertThat(producer.end(3, true)).isEqualTo(ErrorCode.NONE);
        cluster.run(500);
    }

    private void expireAllUnlessHeldBy(String groups) {
        var request = ConfigRequests.topic(
                PARTITION.topic(), Map.of("retention.bytes", "0", "retention.hold.groups", groups));
        assertThat(producer.ask(LEADER, request, 1, IncrementalAlterConfigsResponse.class)
                        .responses()
                        .get(0)
                        .errorCode())
                .isZero();
    }

    private void commit(String group, long offset) {
        var response = producer.ask(
                COORDINATOR,
                PlainRequests.commit(group, PARTITION, offset),
                PlainRequests.COMMIT_VERSION,
                OffsetCommitResponse.class);
        assertThat(response.topics().get(0).partitions().get(0).errorCode()).isZero();
    }

    private void seekQueue(long offset) {
        var request = PlainRequests.seekQueue("queue", PARTITION, offset);
        assertThat(producer.ask(COORDINATOR, request, 0, AlterShareGroupOffsetsResponse.class)
                        .errorCode())
                .isZero();
    }

    private long logStart() {
        cluster.run(5_000);
        PartitionId id =
                new PartitionId(cluster.image(LEADER).topic(PARTITION.topic()).id(), 0);
        return cluster.broker(LEADER).broker().replicas().get(id).logStartOffset();
    }

    private long expired(String group) {
        return producer
                .ask(LEADER, new DescribeExpiredRequest(group, false), 0, DescribeExpiredResponse.class)
                .topics()
                .stream()
                .mapToLong(DescribeExpiredResponse.Topic::records)
                .sum();
    }

    private void delayQueue(String setting, int ms) {
        var request = ConfigRequests.group("queue", Map.of(setting, String.valueOf(ms)));
        assertThat(producer.ask(LEADER, request, 1, IncrementalAlterConfigsResponse.class)
                        .responses()
                        .get(0)
                        .errorCode())
                .isZero();
    }

    @Test
    void retentionWaitsAsLongAsAQueueWithholdsItsJobs() {
        start();
        seekQueue(2);
        delayQueue("share.delivery.delay.ms", 20_000);
        delayQueue("share.redelivery.backoff.ms", 1_000);

        expireAllUnlessHeldBy("");

        assertThat(logStart()).isEqualTo(2);
        IntStream.range(0, 8).forEach(_ -> cluster.run(10_000));
        assertThat(logStart()).isEqualTo(2);
        cluster.run(5_000);
        assertThat(logStart()).isEqualTo(6);
    }

    @Test
    void delayedJobsAlsoWaitWhileTheirCoordinatorIsAway() {
        start();
        seekQueue(0);
        delayQueue("share.delivery.delay.ms", 60_000);
        cluster.broker(COORDINATOR).kill();
        cluster.run(5_000);

        expireAllUnlessHeldBy("");

        assertThat(logStart()).isZero();
    }

    @Test
    void andWhileTheirCoordinatorCannotReadTheQueuesState() {
        start();
        seekQueue(0);
        delayQueue("share.delivery.delay.ms", 60_000);
        cluster.network.block(SimBroker.host(1), SimBroker.host(COORDINATOR));
        cluster.run(5_000);

        expireAllUnlessHeldBy("");

        assertThat(logStart()).isZero();
    }

    @Test
    void retentionWaitsForNoQueueThatWithholdsNothing() {
        start();
        seekQueue(2);
        expireAllUnlessHeldBy("");
        assertThat(logStart()).isEqualTo(6);
    }

    @Test
    void retentionFollowsAConsumerGroupAndAShareGroup() {
        start();
        commit("g", 4);
        expireAllUnlessHeldBy("g,queue");
        assertThat(logStart()).isZero();
        seekQueue(1);
        assertThat(logStart()).isEqualTo(1);
        commit("g", 2);
        seekQueue(6);
        assertThat(logStart()).as("after a seek back").isEqualTo(2);
        commit("g", 5);
        assertThat(logStart()).as("with only a marker left").isEqualTo(6);
        assertThat(expired("g") + expired("queue")).isZero();
    }

    @Test
    void recordsThatExpiredUnreadStayReportedAfterAReset() throws IOException {
        start();
        commit("g", 2);
        commit("before-the-marker", 5);
        seekQueue(3);
        expireAllUnlessHeldBy("");
        assertThat(logStart()).isEqualTo(6);
        commit("g", 6);
        assertThat(expired("g")).isEqualTo(4);
        assertThat(expired("queue")).isEqualTo(3);
        assertThat(expired("before-the-marker")).isZero();
        assertThat(MetricsTest.scrape(cluster, LEADER))
                .containsEntry("flotilla_group_expired_records_total{group=\"g\",topic=\"t\"}", 4L)
                .containsKey("flotilla_group_expired_age_seconds{group=\"g\",topic=\"t\"}");
    }

    @Test
    void aHoldersOffsetExpiresOnlyAfterTheHold() {
        start();
        commit("g", 2);
        expireAllUnlessHeldBy("g");
        cluster.world.runFor(70);
        assertThat(producer.fetchOffset(false).committedOffset()).isEqualTo(2);
        expireAllUnlessHeldBy("other");
        cluster.run(6_000);
        assertThat(producer.fetchOffset(false).committedOffset()).isEqualTo(-1);
    }

    @Test
    void aLostShareCoordinatorHidesNoOtherGroup() {
        start();
        commit("g", 4);
        commit("late", 1);
        seekQueue(0);
        expireAllUnlessHeldBy("g,queue");
        cluster.broker(1).kill();
        assertThat(logStart()).isZero();
        expireAllUnlessHeldBy("g");
        assertThat(logStart()).isEqualTo(4);
        assertThat(expired("late")).isEqualTo(3);
    }

    private void loseTheCoordinator() {
        start();
        HoldOracle oracle = new HoldOracle(cluster.world, PARTITION.toString(), List.of("g"));
        oracle.moving("g", 2);
        commit("g", 2);
        expireAllUnlessHeldBy("g");
        assertThat(logStart()).isEqualTo(2);
        cluster.broker(COORDINATOR).kill();
        oracle.check(logStart());
        cluster.run(1);
    }

    @Test
    void aLostCoordinatorStopsOnlyTheRetentionThatItsGroupsHold() {
        loseTheCoordinator();
        expireAllUnlessHeldBy("");
        assertThat(logStart()).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, COORDINATOR})
    void aDeletionWithoutACoordinatorWarnsThatItsReportIsIncomplete(int lost) {
        start();
        commit("g", 2);
        seekQueue(2);
        assertThat(warningsOfExpiryUnlessHeldBy("g")).isEmpty();
        cluster.broker(lost).kill();
        assertThat(warningsOfExpiryUnlessHeldBy("")).anyMatch(line -> line.contains("below 6 may expire unread"));
        assertThat(logStart()).isEqualTo(6);
    }

    private List<String> warningsOfExpiryUnlessHeldBy(String groups) {
        return LoggedWarnings.of("io.flotilla.broker.lag", () -> {
            expireAllUnlessHeldBy(groups);
            cluster.run(5_000);
        });
    }

    @Test
    void theOracleCatchesALeaderThatIgnoresASilentHolder() {
        cluster.runAs(WrongVariant.SILENT_HOLDER_IGNORED.variant);
        assertThatThrownBy(this::loseTheCoordinator).hasMessageContaining("has passed the holder g at 2");
    }
}
