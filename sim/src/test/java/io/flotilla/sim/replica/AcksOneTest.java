package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.mirror.MirrorScenario;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The simulator's producers all use {@code acks=all}. */
class AcksOneTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void aLeaderAcknowledgesOnlyWithAMajority() {
        cluster.start(3);
        cluster.createTopic("t", 1, 2, 3);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1);
        cluster.broker(3).kill();
        assertThat(cluster.await(produce())).isZero();

        cluster.network.block(SimBroker.host(1), SimBroker.host(2));
        CompletableFuture<Short> error = produce();
        cluster.run(300);
        assertThat(error).isNotDone();
        cluster.network.unblockAll();
        assertThat(cluster.await(error)).isZero();
    }

    private CompletableFuture<Short> produce() {
        var topic = ProduceRequest.Topic.builder()
                .name("t")
                .partitionData(List.of(new ProduceRequest.Partition(0, MirrorScenario.plain("a"))))
                .build();
        var request = ProduceRequest.builder()
                .acks((short) 1)
                .timeoutMs(5_000)
                .topicData(List.of(topic))
                .build();
        return cluster.call(
                1,
                request,
                12,
                ProduceResponse.class,
                answer -> answer.responses().get(0).partitionResponses().get(0).errorCode());
    }
}
