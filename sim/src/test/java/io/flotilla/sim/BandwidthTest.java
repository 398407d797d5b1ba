package io.flotilla.sim;

import static io.flotilla.sim.world.SimWorld.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.replica.FloodingProducer;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Simulated disks and links take the time that their speed implies. */
class BandwidthTest {
    private static final int MEGABYTE = 1_000_000;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @BeforeEach
    void start() {
        cluster.start(3);
        cluster.createTopic("t", 1, 2);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1);
        millisToWrite(1, 1);
    }

    @AfterEach
    void close() {
        cluster.world.close();
    }

    @Test
    void aCommitWaitsForTheDisksLatencyAndBandwidth() {
        cluster.broker(2).disk().setSpeed(MEGABYTE, 20 * MILLIS);
        assertThat(millisToWrite(1, 1)).isBetween(18L, 60L);
        assertThat(millisToWrite(4, MEGABYTE / 2)).isBetween(2_000L, 2_500L);
    }

    @Test
    void aCommitWaitsForTheLinksDistanceAndBandwidth() {
        cluster.network.setLink(SimBroker.host(1), SimBroker.host(2), 80 * MILLIS, 2 * MEGABYTE);
        assertThat(millisToWrite(1, 1)).isBetween(80L, 90L);
        assertThat(millisToWrite(20, MEGABYTE / 10)).isBetween(1_000L, 1_500L);
    }

    private long millisToWrite(int batches, int batchBytes) {
        long start = cluster.world.now();
        SimClient client = new SimClient("producer", "10.0.1.3", cluster.world, cluster.network);
        var producer = new FloodingProducer(client, "t", FloodingProducer.NOT_IDEMPOTENT, batchBytes);
        producer.send(batches);
        cluster.runUntil(producer::isDone);
        return (cluster.world.now() - start) / MILLIS;
    }
}
