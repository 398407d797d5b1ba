package io.flotilla.sim.fitness;

import static io.flotilla.sim.world.SimWorld.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.replica.FloodingProducer;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Leadership leaves a disk that is much slower than its peers, and only such a disk. */
class SlowLeaderTest {
    private static final int MEGABYTE = 1_000_000;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(Map.of("leader.imbalance.check.interval.seconds", "1"));

    @BeforeEach
    void start() {
        cluster.start(3);
        cluster.createTopic("t", 1, 2, 3);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1);
    }

    @AfterEach
    void close() {
        cluster.world.close();
    }

    @Test
    void aSlowDiskHandsOverAndLeadsAgainOnceItHasKeptUpForAWhile() {
        flood(MEGABYTE, 20 * MEGABYTE);
        cluster.runUntil(() -> cluster.leaderOf("t-0") > 1);
        assertThat(List.of(1, 2, 3)).filteredOn(this::reportsSlowDisk).containsExactly(1);

        cluster.broker(1).disk().setSpeed(20 * MEGABYTE, MILLIS);
        long recoveredAt = cluster.world.now();
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1 || cluster.world.now() - recoveredAt > 25_000 * MILLIS);
        assertThat(cluster.leaderOf("t-0")).isGreaterThan(1);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1);
        assertThat(reportsSlowDisk(1)).isFalse();
    }

    @Test
    void equallyBusyDisksMoveNothing() {
        FloodingProducer producer = flood(MEGABYTE, MEGABYTE);
        cluster.runUntil(producer::isDone);
        assertThat(producer.errors).isEmpty();
        assertThat(List.of(1, 2, 3)).noneMatch(this::reportsSlowDisk);
        assertThat(cluster.leaderOf("t-0")).isEqualTo(1);
    }

    private FloodingProducer flood(int leaderSpeed, int followerSpeed) {
        for (int id = 1; id <= 3; id++) {
            cluster.broker(id).disk().setSpeed(id == 1 ? leaderSpeed : followerSpeed, MILLIS);
        }
        SimClient client = new SimClient("producer", "10.0.1.3", cluster.world, cluster.network);
        var producer = new FloodingProducer(client, "t", FloodingProducer.NOT_IDEMPOTENT, MEGABYTE / 2);
        producer.send(30);
        return producer;
    }

    private boolean reportsSlowDisk(int broker) {
        var request = new DescribeLogDirsRequest(List.of(), true);
        return cluster.await(cluster.call(
                broker,
                request,
                4,
                DescribeLogDirsResponse.class,
                answer -> answer.results().get(0).isSlow()));
    }
}
