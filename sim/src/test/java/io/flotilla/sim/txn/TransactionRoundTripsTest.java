package io.flotilla.sim.txn;

import static io.flotilla.sim.txn.ScriptedProducer.TOPIC;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions between distant brokers. The two coordinators and the partition's leader are on different ones, which is the worst case. */
class TransactionRoundTripsTest {
    private static final int ROUND_TRIP_MS = 100;
    private static final int LEADER = 3;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();
    private final ScriptedProducer producer = new ScriptedProducer(cluster);
    private int sequence;

    @BeforeEach
    void start() {
        cluster.start(3);
        cluster.runUntil(() -> cluster.image(3).features().areHighest());
        cluster.createTopic("__transaction_state", 1, 2, 3);
        cluster.createTopic("__consumer_offsets", 2, 3, 1);
        cluster.createTopic(TOPIC, LEADER, 1, 2);
        cluster.run(500);
        assertThat(producer.init()).isEqualTo(NONE);
        for (int id = 1; id <= 3; id++) {
            cluster.network.setLink(
                    SimBroker.host(id), SimBroker.host(id % 3 + 1), ROUND_TRIP_MS * SimWorld.MILLIS, 1L << 30);
        }
    }

    @AfterEach
    void close() {
        cluster.world.close();
    }

    /** A ratchet: lower the counts, here and in docs/internals/transactions.md, when the chain gets shorter. */
    @ParameterizedTest
    @CsvSource({"true, false, 4.5, 4", "true, true, 6.5, 6", "false, false, 5.5, 4", "false, true, 8.5, 7"})
    void roundTrips(boolean v2, boolean offsets, double backToBack, double afterAPause) {
        transact(v2, offsets);
        transact(v2, offsets);
        double first = transact(v2, offsets);
        cluster.run(4 * ROUND_TRIP_MS);

        assertThat(new double[] {first, transact(v2, offsets)}).containsExactly(backToBack, afterAPause);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "9, 3"})
    void aPartitionWithTheMarkerOfALaterCoordinatorHasTheLeadershipConfirmed(int markerTerm, double roundTrips) {
        assertThat(producer.addPartitions(3, TOPIC)).containsExactly(NONE);
        producer.coordinatorEpoch = markerTerm;
        assertThat(producer.writeAbortMarker(LEADER, TOPIC)).isEqualTo(NONE);

        long start = cluster.world.now();
        assertThat(cluster.await(producer.produce(LEADER, 11, 0))).isEqualTo(NONE);
        assertThat(roundTripsSince(start)).isEqualTo(roundTrips);
    }

    /** Returns the round trips that it took. */
    private double transact(boolean v2, boolean offsets) {
        long start = cluster.world.now();
        if (!v2) {
            assertThat(producer.addPartitions(3, TOPIC)).containsExactly(NONE);
        }
        assertThat(cluster.await(producer.produce(LEADER, v2 ? 12 : 11, v2 ? 0 : sequence++)))
                .isEqualTo(NONE);
        if (offsets) {
            if (!v2) {
                assertThat(producer.addOffsets()).isEqualTo(NONE);
            }
            assertThat(cluster.await(producer.commitOffset(v2 ? 5 : 4, 1))).isEqualTo(NONE);
        }
        assertThat(producer.end(v2 ? 5 : 4, true)).isEqualTo(NONE);
        return roundTripsSince(start);
    }

    /** Rounds down to halves, which drops the time of disks and of the client. */
    private double roundTripsSince(long start) {
        return Math.floor(2.0 * (cluster.world.now() - start) / (ROUND_TRIP_MS * SimWorld.MILLIS)) / 2;
    }
}
