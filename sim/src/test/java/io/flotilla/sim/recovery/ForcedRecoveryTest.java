package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.RecoverySimulation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.WrongVariant;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole brokers after a forced recovery. {@code -Dflotilla.sim.recoveries=COUNT} plays more seeds of each loss. */
class ForcedRecoveryTest {
    private static final int SEEDS = Integer.getInteger("flotilla.sim.recoveries", 1);
    private static final int SEEDS_TO_CATCH = 10;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @EnumSource
    void oldReplicasKeepTheirRecordsAsideAndRejoin(RecoverySimulation.Loss loss) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimResult result = RecoverySimulation.run(Seeds.options(seed), Variant.RIGHT, loss);
            assertThat(result.failure()).as("seed %d", seed).isNull();
            assertThat(result.acknowledged()).isPositive();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "CUT_OFF"})
    void oldReplicasThatKeepVotingAreCaught(RecoverySimulation.Loss loss) {
        Variant wrong = WrongVariant.OLD_REPLICAS_VOTE_AFTER_RECOVERY.variant;
        boolean caught = LongStream.rangeClosed(1, SEEDS_TO_CATCH)
                .mapToObj(seed -> RecoverySimulation.run(Seeds.options(seed), wrong, loss))
                .anyMatch(result -> Seeds.report(result).contains("leads the history that a recovery gave up"));
        assertThat(caught).as("caught in %d seeds", SEEDS_TO_CATCH).isTrue();
    }

    /** The restarts skip enough terms to look like another recovery to broker 3, which misses them all. */
    @Test
    void restartsOfARecoveredClusterPauseNoCleanupAndLoseNoRecord() {
        CalmCluster cluster = new CalmCluster();
        cluster.start(3);
        cluster.createTopic("kept", 1, 2, 3);
        PartitionId id = new PartitionId(cluster.image(3).topic("kept").id(), 0);
        IntFunction<Replica> replica =
                broker -> cluster.broker(broker).broker().replicas().get(id);
        cluster.runUntil(() -> cluster.leaderOf("kept-0") == 1);
        List.of(2, 3).forEach(broker -> cluster.broker(broker).kill());
        cluster.run(10_000);
        cluster.recoverMetadata(1);
        cluster.recover(1, replica.apply(1));
        List.of(2, 3).forEach(broker -> cluster.broker(broker).start());
        cluster.run(20_000);
        configure(cluster, 3, ConfigRequests.allBrokers(Map.of("log.cleanup.paused", "false")));
        int term = replica.apply(3).term();
        cluster.broker(3).kill();

        for (int restart = 0; restart < 20; restart++) {
            List.of(1, 2).forEach(broker -> cluster.broker(broker).kill());
            List.of(1, 2).forEach(broker -> cluster.broker(broker).start());
            cluster.runUntil(() ->
                    cluster.broker(1).isReady() && cluster.broker(2).isReady() && cluster.leaderOf("kept-0") == 1);
            cluster.run(1_000);
            cluster.append(replica.apply(cluster.leaderOf("kept-0")));
        }
        assertThat(RecoveryTerms.isRecoveryBetween(term, replica.apply(1).term()))
                .isTrue();
        cluster.broker(3).start();
        cluster.run(10_000);
        cluster.broker(1).kill();

        cluster.runUntil(
                () -> cluster.leaderOf("kept-0") > 1 && replica.apply(3).highWatermark() == 20);
        assertThat(cluster.image(3).clusterConfigs()).containsEntry("log.cleanup.paused", "false");
    }

    @Test
    void anOutdatedRetentionDeletesNothingUntilTheOperatorAgrees() {
        CalmCluster cluster =
                new CalmCluster(Map.of("log.retention.ms", "15000", "log.retention.check.interval.ms", "100"));
        cluster.start(3);
        cluster.createTopic("kept", 3);
        cluster.runUntil(() -> cluster.leaderOf("kept-0") == 3);
        PartitionId id = new PartitionId(cluster.image(3).topic("kept").id(), 0);
        SimClient producer = new SimClient("producer", "10.0.1.9", cluster.world, cluster.network);
        cluster.ask(
                PlainRequests.produce(producer, id.topicId(), new Partition("kept", 0), 1, 1_000),
                ProduceResponse.class,
                answer -> (short) 0);
        Replica kept = recoverWithout(cluster, Map.of("retention.ms", "-1"));
        assertThat(kept.logStartOffset()).isZero();

        configure(cluster, 3, ConfigRequests.allBrokers(Map.of("log.cleanup.paused", "false")));
        cluster.runUntil(() -> kept.logStartOffset() == 1);
        cluster.broker(3).kill();
        cluster.broker(3).start();
        cluster.run(5_000);
        assertThat(cluster.image(3).clusterConfigs()).containsEntry("log.cleanup.paused", "false");
    }

    @Test
    void anOutdatedCleanupPolicyCompactsNothingUntilTheOperatorAgrees() {
        CalmCluster cluster = new CalmCluster(
                Map.of("log.cleanup.policy", "compact", "log.roll.ms", "1000", "log.cleaner.backoff.ms", "100"));
        cluster.start(3);
        cluster.createTopic("kept", 3);
        cluster.runUntil(() -> cluster.leaderOf("kept-0") == 3);
        Replica kept = recoverWithout(cluster, Map.of("cleanup.policy", "delete"));
        for (int i = 0; i < 40; i++) {
            cluster.append(kept);
            cluster.run(200);
        }
        assertThat(kept.log().alteredIndex()).isZero();

        configure(cluster, 3, ConfigRequests.allBrokers(Map.of("log.cleanup.paused", "false")));
        cluster.runUntil(() -> kept.log().alteredIndex() > 0);
    }

    /** Recovers the metadata from broker 3, which has missed a change of the topic "kept". Returns that topic's replica. */
    private static Replica recoverWithout(CalmCluster cluster, Map<String, String> lostChange) {
        cluster.broker(3).kill();
        cluster.run(3_000);
        configure(cluster, 1, ConfigRequests.topic("kept", lostChange));
        cluster.broker(1).kill();
        cluster.broker(2).kill();
        cluster.broker(3).start();
        cluster.run(20_000);

        cluster.recoverMetadata(3);
        cluster.run(20_000);
        return cluster.broker(3)
                .broker()
                .replicas()
                .get(new PartitionId(cluster.image(3).topic("kept").id(), 0));
    }

    private static void configure(CalmCluster cluster, int broker, IncrementalAlterConfigsRequest request) {
        short error = cluster.await(cluster.call(
                broker,
                request,
                1,
                IncrementalAlterConfigsResponse.class,
                answer -> answer.responses().get(0).errorCode()));
        assertThat(error).isZero();
    }
}
