package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.fitness.Reason;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.wire.frame.ErrorCode;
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
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final CalmCluster cluster = new CalmCluster(Map.of("log.retention.check.interval.ms", "100"));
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
    void theSimulatorCatchesABrokerThatTrustsItsClock() {
        cluster.runAs(WrongVariant.SYSTEM_CLOCK_TRUSTED.variant);
        start();
        cluster.watch();
        cluster.broker(1).setClockError(YEAR_MS);
        assertThatThrownBy(() -> cluster.run(1_000))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("by a clock that is off");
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
                cluster.leaderOf(topic + "-0"), request, 13, ProduceResponse.class, response -> response.responses()
                        .get(0)
                        .partitionResponses()
                        .get(0)));
        assertThat(ErrorCode.of(result.errorCode())).isEqualTo(ErrorCode.NONE);
        return result.logStartOffset();
    }

    private List<Integer> unfit() {
        return IDS.stream()
                .filter(id -> cluster.broker(id).isRunning()
                        && cluster.broker(id).broker().fitness().verdict().has(Reason.CLOCK_SKEW))
                .toList();
    }
}
