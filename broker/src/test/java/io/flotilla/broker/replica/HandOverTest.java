package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker that is to stop gives others the time to lead what it led, but no more than it may. */
class HandOverTest {
    private static final long DEADLINE_MS = 5_000;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private CompletableFuture<Void> handOver(int broker) {
        return handOver(broker, Set.of());
    }

    private CompletableFuture<Void> handOver(int broker, Set<Integer> stopping) {
        HandOver handOver = new HandOver(
                cluster.broker(broker).replicas().all(), partition -> List.of(), cluster.loop, cluster.loop);
        CompletableFuture<Void> done = handOver.run(stopping, cluster.loop.nanoTime() + DEADLINE_MS * 1_000_000);
        cluster.loop.run();
        return done;
    }

    @Test
    void itLeadsUntilAnotherDoes() {
        int leader = cluster.awaitLeader();
        cluster.broker(leader % 3 + 1).holdDisk();
        cluster.broker((leader + 1) % 3 + 1).holdDisk();
        CompletableFuture<Void> done = handOver(leader);
        cluster.loop.advance(100);
        assertThat(done).isNotDone();
        assertThat(cluster.leader()).isEqualTo(leader);

        cluster.letCommit();
        cluster.await(done::isDone);
        assertThat(cluster.replica(leader).isLeading()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aBrokerThatStopsTooGetsNothing(int which) {
        int leader = cluster.awaitLeader();
        int stopping = (leader + which) % 3 + 1;

        cluster.await(handOver(leader, Set.of(stopping))::isDone);

        assertThat(cluster.awaitLeader()).isNotIn(leader, stopping);
    }

    @Test
    void itStopsInTimeThoughNobodyTakesOver() {
        int leader = cluster.awaitLeader();
        cluster.loseMessages(leader % 3 + 1, true);
        cluster.loseMessages((leader + 1) % 3 + 1, true);
        CompletableFuture<Void> done = handOver(leader);
        cluster.loop.advance(DEADLINE_MS);
        assertThat(done).isDone();
    }

    @Test
    void itDoesNotWaitForWhatNobodyElseCanLead() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitLeader();
        assertThat(handOver(1)).isDone();
    }
}
