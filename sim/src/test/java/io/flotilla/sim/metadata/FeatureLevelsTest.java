package io.flotilla.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import io.flotilla.wire.message.RemoveRaftVoterResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The feature levels that whole brokers report to clients. */
class FeatureLevelsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void aRestartedBrokerReportsNoLevelsUntilItHasCaughtUp() {
        cluster.start(3);
        cluster.runUntil(() -> cluster.image(3).features().areHighest());
        assertThat(report(3).finalizedFeaturesEpoch()).isEqualTo(2);

        cluster.broker(3).losePower();
        for (int id = 1; id <= 2; id++) {
            cluster.network.block(SimBroker.host(3), SimBroker.host(id));
            cluster.network.block(SimBroker.host(id), SimBroker.host(3));
        }
        cluster.broker(3).start();
        report(3); // Fails on the connection to the old process.
        ApiVersionsResponse starting = report(3);
        assertThat(starting.finalizedFeaturesEpoch()).isEqualTo(-1);
        assertThat(starting.finalizedFeatures()).isEmpty();
        assertThat(starting.supportedFeatures()).isNotEmpty();

        cluster.network.unblockAll();
        cluster.runUntil(cluster.broker(3)::isReady);
        assertThat(report(3).finalizedFeaturesEpoch()).isEqualTo(2);
    }

    @Test
    void levelsRiseOnceAVoterThatNeverRegisteredIsRemoved() {
        SimBroker founder = cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);
        cluster.runUntil(() -> founder.broker().replicas().directories().foundingId() != null);
        cluster.broker(3).kill();
        cluster.runUntil(founder::isReady);
        cluster.run(3_000);
        assertThat(cluster.image(1).features().formatVersion()).isEqualTo(FormatGate.FLOOR);

        RemoveRaftVoterRequest removal =
                RemoveRaftVoterRequest.builder().clusterId(null).voterId(3).build();
        assertThat(cluster.await(
                        cluster.call(1, removal, 0, RemoveRaftVoterResponse.class, RemoveRaftVoterResponse::errorCode)))
                .isZero();
        cluster.runUntil(() -> cluster.image(1).features().areHighest());
    }

    private ApiVersionsResponse report(int broker) {
        ApiVersionsRequest request = new ApiVersionsRequest("test", "1", null, -1);
        return cluster.await(cluster.call(broker, request, 4, ApiVersionsResponse.class, response -> response));
    }
}
