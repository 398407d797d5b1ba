package io.flotilla.sim.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HangingDiskTest {
    private static final String METADATA = "__cluster_metadata-0";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void theMetadataLeaderHandsOverWhenItsDiskHangs() {
        cluster.start(3);
        int hanging = cluster.leaderOf(METADATA);
        cluster.broker(hanging).process().hangDisk();

        // A disk counts as hanging only while a write waits for it.
        cluster.ask(
                InitProducerIdRequest.builder().transactionalId(null).build(),
                InitProducerIdResponse.class,
                InitProducerIdResponse::errorCode);
        cluster.run(15_000);

        assertThat(cluster.leaderOf(METADATA)).isNotIn(0, hanging);
    }
}
