package io.flotilla.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.History;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.ProducerWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Outages do reach their damage, and a cluster without other faults recovers from each. */
class VolumeOutagesTest {

    private static final List<String> TOPICS = List.of("plain", KeyedRecords.TOPIC);

    private final SimWorld world = new SimWorld(1, new Trace(true));
    private final SimNetwork network = new SimNetwork(world);
    private final Oracle oracle = new Oracle(world);
    private final SimCluster cluster = new SimCluster(
            3, 1, world, network, oracle, Variant.RIGHT, false, Map.of("feature.auto.upgrade.enable", "true"));
    private final SimBroker victim = cluster.broker(2);
    private final VolumeOutages outages =
            new VolumeOutages(world, cluster, victim, false, new FaultSteps(world), world.newRandom());

    @BeforeEach
    void startProducing() {
        cluster.broker(1).disk().writeInOrder();
        cluster.broker(3).disk().writeInOrder();
        cluster.all().forEach(SimBroker::start);
        History history = new History(() -> world.now() / SimWorld.MILLIS);
        var admin =
                new AdminWorkload(new SimClient("admin", "10.0.1.1", world, network), history, oracle, 3, TOPICS, 2);
        TOPICS.forEach(topic -> admin.createTopic(topic, 3, KeyedRecords.configs(topic), () -> {}));
        new ProducerWorkload(new SimClient("producer", "10.0.1.2", world, network), history, 3, TOPICS, 2, 200, oracle)
                .start();
        world.runFor(3);
    }

    @Test
    void aVolumeIsRolledBack() {
        outages.rollBack();
        awaitRecovery();

        assertThat(victim.broker().replicas().directories().opened())
                .allMatch(directory -> directory.counter().lostUntil() >= 0);
    }

    @Test
    @Tag("full")
    void filesAreDamagedOnEveryBroker() {
        for (int outage = 0; outage < 15; outage++) {
            outages.damageFiles(false);
            awaitRecovery();
        }

        assertThat(cluster.all()).noneMatch(broker -> broker.disk().isSound());
    }

    private void awaitRecovery() {
        world.runFor(6);
        world.runUntil(
                () -> {
                    if (victim.hasFailedDisk()) {
                        victim.kill();
                    }
                    victim.start();
                    return cluster.ailing() == null;
                },
                60,
                () -> cluster.ailing() + "\n" + String.join("\n", world.trace().notes()));
    }
}
