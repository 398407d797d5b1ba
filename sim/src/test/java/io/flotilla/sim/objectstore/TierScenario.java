package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.WrongVariant;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Variant;
import java.util.Map;

/** The races that the order of tiered storage exists for. Correct brokers pass each, and one wrong variant fails it. */
public enum TierScenario {
    /** Earlier entries commit while the entry of an upload is still on its way. */
    UPLOAD_COMMITS_SLOWLY(WrongVariant.SEGMENTS_DROPPED_BEFORE_UPLOAD_COMMITS, "has dropped the records") {
        @Override
        void play(TierCluster tier) {
            tier.cluster.network.setDelays(30 * SimWorld.MILLIS, 20, 100 * SimWorld.MILLIS);
            // Without pauses, a write is in flight when most uploads end.
            for (int i = 0; i < 20; i++) {
                tier.cluster.write(tier.partition);
                tier.cluster.commit();
            }
            tier.cluster.network.resetDelays();
        }
    },

    /** Two leaders upload the same offsets, as in Redpanda's issue 3272. */
    NEXT_LEADER_UPLOADS_THE_SAME_RANGE(WrongVariant.OBJECT_NAMES_WITHOUT_TERM, "is written twice") {
        @Override
        void play(TierCluster tier) {
            tier.failOver(uploadWithoutCommit(tier));
        }
    },

    /** The next leader never hears of the new log start, and serves the old records (KAFKA-15352). */
    LEADER_IS_CUT_OFF_DURING_A_DELETION(WrongVariant.OBJECTS_DELETED_BEFORE_START_COMMITS, "is deleted, but") {
        @Override
        void play(TierCluster tier) {
            tier.writeHistory();
            int leader = tier.leader();
            Replica replica = tier.replica(leader);
            tier.isolate(leader);
            replica.loop()
                    .execute(() ->
                            replica.retention().deleteBelow(replica.highWatermark(), Long.MAX_VALUE / 2, result -> {}));
            tier.failOver(leader);
            assertThat(tier.log().logStartOffset()).isZero();
        }
    };

    public final WrongVariant wrong;

    /** A part of the message with which the oracle catches the wrong variant. */
    public final String finding;

    TierScenario(WrongVariant wrong, String finding) {
        this.wrong = wrong;
        this.finding = finding;
    }

    abstract void play(TierCluster tier);

    public void run(Variant variant) {
        TierCluster tier = new TierCluster(3, variant);
        play(tier);
        tier.check();
    }

    /** Has the leader store an object when it has just lost its followers, and returns that leader. */
    private static int uploadWithoutCommit(TierCluster tier) {
        tier.set(Map.of("remote.log.copy.disable", "true", "local.retention.bytes", "-2"));
        tier.write(3);
        int leader = tier.leader();
        tier.set(Map.of("remote.log.copy.disable", "false", "local.retention.bytes", "1"));
        tier.await(() -> tier.replica(leader).config().tiering().uploads());
        tier.isolate(leader);
        tier.await(() -> !tier.store.objects().isEmpty());
        tier.cluster.run(50);
        assertThat(tier.replica(leader).log().manifest().isEmpty()).isTrue();
        return leader;
    }
}
