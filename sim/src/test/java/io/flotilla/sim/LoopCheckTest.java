package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.sim.world.SimProcess;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopCheckTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSimulationFailsWhenAReplicaIsUsedOffItsLoop(boolean fromPool) {
        CalmCluster cluster = new CalmCluster();
        cluster.useLoops(2);
        cluster.start(3);
        SimProcess process = cluster.broker(1).process();
        ReplicaView replica = cluster.broker(1).broker().replicas().metadata();
        Executor otherLoop = process.loop(process.loop(0).equals(replica.loop()) ? 1 : 0);
        Runnable use = () -> replica.quorum().status();

        CompletableFuture<Void> onLoop = CompletableFuture.runAsync(use, replica.loop());
        cluster.runUntil(onLoop::isDone);
        assertThat(onLoop).isCompleted();

        CompletableFuture<Void> offLoop = CompletableFuture.runAsync(use, fromPool ? process.blocking() : otherLoop);
        assertThatThrownBy(() -> cluster.runUntil(offLoop::isDone))
                .hasMessageContaining("used a replica off its loop")
                .hasStackTraceContaining("ReplicaView.quorum");
    }
}
