package io.flotilla.sim.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.fitness.Reason;
import io.flotilla.check.Partition;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 leads a replicated topic and one that it cannot hand over, and then its clock is wrong. */
class WrongClockTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final long YEAR_MS = 365 * 86_400_000L;
    private static final String OFFSETS = "__consumer_offsets-0";
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final CalmCluster cluster = new CalmCluster(Map.of(
            "log.retention.check.interval.ms",
            "100",
            "offsets.retention.check.interval.ms",
            "100",
            "offsets.topic.num.partitions",
            "1"));
    private final SimClient producer = new SimClient("producer", "10.0.1.9", cluster.world, cluster.network);

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void aJumpDeletesNothingRefusesNothingAndMovesLeaders(long errorMs) {
        start();
        cluster.watch();
        cluster.broker(1).setClockError(errorMs);
        produce("local");
        cluster.runUntil(() -> cluster.leaderOf("orders-0") > 1);
        assertThat(unfit()).containsExactly(1);

        cluster.broker(1).setClockError(0);
        cluster.run(6_000);
        assertThat(produce("local")).isZero();
        assertThat(produce("orders")).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void twoBrokersThatStartWithDifferentClocksFindTheRightOne(long errorMs) {
        start();
        cluster.watch();
        IDS.forEach(id -> cluster.broker(id).kill());
        cluster.broker(1).setClockError(errorMs);
        cluster.broker(1).start();
        cluster.broker(2).start();
        cluster.run(15_000);

        assertThat(produce("local")).isZero();
        assertThat(produce("orders")).isZero();
        assertThat(unfit()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void groupOffsetsExpireOnlyByTheMajoritysClocks(long errorMs) {
        start();
        var find = FindCoordinatorRequest.builder()
                .coordinatorKeys(List.of("before"))
                .build();
        cluster.ask(find, FindCoordinatorResponse.class, FindCoordinatorResponse::errorCode);
        cluster.run(2_000);
        SimBroker coordinator = cluster.broker(cluster.leaderOf(OFFSETS));
        commit("before");
        coordinator.setClockError(errorMs);
        commit("during");
        cluster.run(6_000);
        coordinator.setClockError(0);
        cluster.run(6_000);
        assertThat(List.of(committed("before"), committed("during"))).containsOnly(1L);

        IDS.forEach(id -> cluster.broker(id).setClockError(YEAR_MS));
        cluster.run(6_000);
        assertThat(List.of(committed("before"), committed("during"))).containsOnly(-1L);
    }

    @Test
    void aRecordWithoutATimestampSurvivesARestartWithAClockThatIsBehind() {
        start();
        SimBroker broker = cluster.broker(1);
        ((MemoryFileSystem) broker.disk().files()).setClock(broker.process()::millis);
        cluster.createTopic("untimed", 1);
        cluster.runUntil(() -> cluster.leaderOf("untimed-0") == 1);
        broker.setClockError(-YEAR_MS);
        cluster.append(broker.broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("untimed-0"))
                .findFirst()
                .orElseThrow());
        broker.kill();
        broker.start();
        cluster.run(15_000);

        assertThat(produce("untimed")).isZero();
    }

    @Test
    void aLaptopThatWakesUpTakesRecordsAtOnceAndExpiresOldOnes() {
        start();
        IDS.forEach(id -> cluster.broker(id).setClockError(YEAR_MS));
        producer.process().jump(YEAR_MS);
        produce("local");
        cluster.run(6_000);

        assertThat(produce("orders")).isEqualTo(1);
        assertThat(unfit()).isEmpty();
    }

    @Test
    void clocksThatDriftApartMoveNoLeaderAndTheirCommonJumpRefusesNothing() {
        start();
        cluster.broker(1).setClockError(30_000);
        cluster.broker(2).setClockError(15_000);
        cluster.run(15_000);
        assertThat(unfit()).isEmpty();
        assertThat(cluster.leaderOf("orders-0")).isEqualTo(1);
        var status = new DescribeBrokerStatusRequest();
        assertThat(cluster.await(cluster.call(
                        1, status, 0, DescribeBrokerStatusResponse.class, DescribeBrokerStatusResponse::clockProblem)))
                .startsWith("the clock of broker 1 is");

        long jumpMs = 8 * 3_600_000;
        IDS.forEach(id -> cluster.broker(id).setClockError(jumpMs + (3 - id) * 15_000L));
        producer.process().jump(jumpMs);
        cluster.run(3_000);
        assertThat(produce("orders")).isZero();
    }

    private void start() {
        cluster.start(3);
        cluster.createTopic("orders", 1, 2, 3);
        cluster.createTopic("local", 1);
        cluster.runUntil(() -> cluster.leaderOf("orders-0") == 1 && cluster.leaderOf("local-0") == 1);
        produce("orders");
        produce("local");
    }

    /** Writes a record, and returns the log start offset. */
    private long produce(String topic) {
        ProduceRequest request =
                PlainRequests.produce(producer, cluster.image(1).topic(topic).id(), new Partition(topic, 0), 10, 5_000);
        var result = cluster.await(cluster.call(
                cluster.leaderOf(topic + "-0"),
                request,
                13,
                ProduceResponse.class,
                response -> response.responses().get(0).partitionResponses().get(0)));
        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.NONE);
        return result.logStartOffset();
    }

    private void commit(String group) {
        var partition =
                OffsetCommitRequest.Partition.builder().committedOffset(1).build();
        var topic = OffsetCommitRequest.Topic.builder()
                .name("orders")
                .partitions(List.of(partition))
                .build();
        var request = OffsetCommitRequest.builder()
                .groupId(group)
                .topics(List.of(topic))
                .build();
        var result = cluster.await(cluster.call(
                cluster.leaderOf(OFFSETS), request, 9, OffsetCommitResponse.class, OffsetCommitResponse::topics));
        assertThat(result.get(0).partitions().get(0).errorCode()).isZero();
    }

    private long committed(String group) {
        var topic = OffsetFetchRequest.GroupTopic.builder()
                .name("orders")
                .partitionIndexes(List.of(0))
                .build();
        var wanted = OffsetFetchRequest.Group.builder()
                .groupId(group)
                .topics(List.of(topic))
                .build();
        var request = OffsetFetchRequest.builder().groups(List.of(wanted)).build();
        var result = cluster.await(cluster.call(
                cluster.leaderOf(OFFSETS), request, 9, OffsetFetchResponse.class, OffsetFetchResponse::groups));
        return result.get(0).topics().get(0).partitions().get(0).committedOffset();
    }

    private List<Integer> unfit() {
        return IDS.stream()
                .filter(id -> cluster.broker(id).isRunning()
                        && cluster.broker(id).broker().fitness().verdict().has(Reason.CLOCK_SKEW))
                .toList();
    }
}
