package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.sim.replica.FloodingProducer;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.Variant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One follower breaks a promise while the other two replicas keep theirs, so no client and no other oracle notices. */
class PromiseOracleTest {

    /** A power loss keeps all unsynced data in one case of four. */
    private static final int POWER_LOSSES = 8;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void aFollowerThatLosesCachedEntriesMustAbstain() {
        loseCachedEntries(Variant.RIGHT);
        assertThatThrownBy(() -> loseCachedEntries(WrongVariant.CACHED_WRITES_TRUSTED.variant))
                .hasMessageContaining("t-0 on broker 2 reopens as a full voter, but has lost the acknowledged Entry");
    }

    @Test
    void aFollowerMustKeepTheVoteThatItSent() {
        killWhileVoting(Variant.RIGHT);
        assertThatThrownBy(() -> killWhileVoting(WrongVariant.VOTE_TOLD_BEFORE_PERSISTED.variant))
                .hasMessageContaining("t-0 on broker 2 reopens as a full voter, but has lost its Vote");
    }

    private static void loseCachedEntries(Variant variant) {
        CalmCluster cluster = start(variant, Map.of("write.caching", "true"));
        SimClient client = new SimClient("producer", "10.0.1.3", cluster.world, cluster.network);
        var producer = new FloodingProducer(client, "t", FloodingProducer.NOT_IDEMPOTENT, 2_000);
        for (int i = 0; i < POWER_LOSSES; i++) {
            producer.send(3);
            cluster.runUntil(producer::isDone);
            cluster.run(50);
            cluster.broker(2).losePower();
            restart(cluster, cluster.broker(2));
        }
    }

    private static void killWhileVoting(Variant variant) {
        CalmCluster cluster = start(variant, Map.of());
        cluster.broker(2).process().hangDisk();
        cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .forEach(leader -> leader.loop().execute(() -> leader.group().transferLeadership(3)));
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 3);
        cluster.run(50);
        cluster.broker(2).kill();
        restart(cluster, cluster.broker(2));
    }

    private static CalmCluster start(Variant variant, Map<String, String> properties) {
        CalmCluster cluster = new CalmCluster(properties);
        cluster.runAs(variant);
        cluster.start(3);
        cluster.watch();
        cluster.createTopic("t", 1, 2, 3);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1);
        cluster.run(500);
        return cluster;
    }

    private static void restart(CalmCluster cluster, SimBroker broker) {
        broker.start();
        cluster.runUntil(broker::isReady);
    }
}
