package io.flotilla.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class FoundingTest {
    private static final String FIRST = "1@10.0.0.1:9092";
    private static final String OTHERS = "2@10.0.0.2:9092,3@10.0.0.3:9092";
    private static final Map<String, String> SAME_ID = Map.of("cluster.id", "4vdjZ43TRJeK81gC_h97ug");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private CalmCluster cluster = new CalmCluster();

    @Test
    void aMajorityNamesTheMissingVoterAndWritesNothing() {
        cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);
        cluster.run(20_000);

        for (int id = 1; id <= 2; id++) {
            assertThat(cluster.broker(id).broker().health().problems())
                    .anyMatch(problem -> problem.startsWith("waiting for broker 3:"));
            assertThat(cluster.broker(id).broker().replicas().directories().logs())
                    .isEmpty();
            assertThat(hasFoundingId(id)).isFalse();
        }
        cluster.add(CalmCluster.VOTERS);
        awaitReady(1, 2, 3);
    }

    @Test
    void aVoterMayDieOnceItHasAnswered() {
        IntStream.rangeClosed(1, 3).forEach(_ -> cluster.add(CalmCluster.VOTERS));
        cluster.runUntil(() -> hasFoundingId(1));
        assertThat(hasFoundingId(2)).isFalse();
        cluster.broker(3).kill();

        awaitReady(1, 2);
        cluster.broker(3).start();
        awaitReady(3);
    }

    @Test
    void aClusterThatExistsRestartsWithAMajority() {
        cluster.start(3);
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.broker(id).losePower());

        cluster.broker(2).start();
        cluster.broker(3).start();

        awaitReady(2, 3);
    }

    @Test
    void newVotersWaitForALateBrokerAndJoinItsCluster() {
        cluster = new CalmCluster(SAME_ID);
        cluster.runUntil(cluster.add(FIRST)::isReady);
        String foundingId = cluster.broker(1).broker().replicas().directories().foundingId();
        cluster.broker(1).kill();
        cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);
        cluster.run(10_000);

        cluster.restart(1, CalmCluster.VOTERS);

        awaitReady(1, 2, 3);
        assertThat(cluster.image(3).brokers()).containsOnlyKeys(1, 2, 3);
        assertThat(cluster.broker(3).broker().replicas().directories().foundingId())
                .isEqualTo(foundingId);
    }

    /** Both histories start with an entry of term 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHistoryWithoutACommitStaysOutOfAnotherCluster(boolean sameId) {
        cluster = new CalmCluster(sameId ? SAME_ID : Map.of());
        cluster.runUntil(cluster.add(FIRST)::isReady);
        cluster.broker(1).kill();
        SimBroker second = cluster.add(OTHERS);
        SimBroker third = cluster.add(OTHERS);
        cluster.runUntil(() -> lastIndex(second) > 0);
        second.process().halt();
        third.kill();
        cluster.restart(1, CalmCluster.VOTERS);
        awaitReady(1);
        second.process().resume();
        cluster.run(500);
        assertThat(second.broker().replicas().metadata().log().committedIndex()).isZero();
        second.kill();

        cluster.restart(2, CalmCluster.VOTERS);
        cluster.run(10_000);

        assertThat(cluster.image(1).brokers()).containsOnlyKeys(1);
        assertThat(cluster.broker(1).broker().health().problems()).isEmpty();
        assertThat(cluster.broker(2).isReady()).isFalse();
        assertThat(lastIndex(cluster.broker(2))).isOne();

        cluster.broker(2).kill();
        cluster.replace(2);
        cluster.broker(2).start();
        awaitReady(2);
        assertThat(cluster.image(2).brokers()).containsOnlyKeys(1, 2);
    }

    private static long lastIndex(SimBroker broker) {
        Replica metadata = broker.broker().replicas().metadata();
        return metadata == null ? 0 : metadata.log().lastIndex();
    }

    private boolean hasFoundingId(int id) {
        return cluster.broker(id).broker().replicas().directories().foundingId() != null;
    }

    private void awaitReady(int... ids) {
        cluster.runUntil(
                () -> IntStream.of(ids).allMatch(id -> cluster.broker(id).isReady()));
    }
}
