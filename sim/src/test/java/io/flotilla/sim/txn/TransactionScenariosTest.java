package io.flotilla.sim.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.WrongVariantsTest;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Correct brokers pass the scenarios that {@link WrongVariantsTest} catches wrong ones with. */
class TransactionScenariosTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @EnumSource
    void correctBrokersPassWithBothProtocols(TransactionScenario scenario) {
        for (Protocol protocol : Protocol.values()) {
            assertThat(scenario.run(Variant.RIGHT, protocol)).as("%s", protocol).isEmpty();
        }
    }

    /** The coordinator's log stops growing at each step of the second of two transactions, while it still answers the partitions. */
    @ParameterizedTest
    @EnumSource
    void transactionsStayAtomicWhenTheCoordinatorIsCutOffAtAnyStep(Protocol protocol) {
        TransactionCluster cluster = new TransactionCluster(5, Variant.RIGHT, protocol);
        List<Integer> replicas = cluster.replicasOf(TransactionCluster.COORDINATOR);
        List<Integer> others = IntStream.rangeClosed(1, 5)
                .boxed()
                .filter(id -> !replicas.contains(id))
                .toList();
        Partition near = cluster.create("near", others);
        Partition far = cluster.create("far", List.of(others.get(1), others.get(0)));
        for (int one = 1; one <= 5; one++) {
            for (int other = 1; other < one; other++) {
                cluster.network.setLink(SimBroker.host(one), SimBroker.host(other), 20 * SimWorld.MILLIS, 1L << 30);
            }
        }
        SimWorld world = cluster.network.world();
        for (int step = 0; step < 10; step++) {
            cluster.write(near, far);
            cluster.commit();
            SimBroker coordinator = cluster.brokers.broker(cluster.leaderOf(TransactionCluster.COORDINATOR));
            world.after(
                    step * 10L * SimWorld.MILLIS,
                    () -> replicas.forEach(id -> cluster.network.block(coordinator.host(), SimBroker.host(id))));
            world.after(200 * SimWorld.MILLIS, () -> {
                coordinator.kill();
                cluster.network.unblockAll();
            });
            cluster.write(near, far);
            if (step % 2 == 0) {
                cluster.commit();
            } else {
                cluster.abort();
            }
            cluster.run(200);
            coordinator.start();
            cluster.settle();
        }
        assertThat(cluster.check()).isEmpty();
    }

    /** Random runs restart a producer after any fencing error, so they would not notice one that a rollover causes. */
    @Test
    void aProducerNoticesNothingWhenItsEpochsRunOut() {
        TransactionCluster cluster = new TransactionCluster(3, Variant.RIGHT.startingAtEpoch(32_764), Protocol.V2);
        Partition partition = cluster.create("plain", List.of(1, 2, 3));
        long first = cluster.producer.producerId();
        cluster.read(partition);
        for (int i = 0; i < 3; i++) {
            cluster.write(partition);
            cluster.commit();
            cluster.write(partition);
            cluster.abort();
        }
        assertThat(cluster.producer.producerId()).isNotEqualTo(first);
        assertThat(cluster.check()).isEmpty();
    }
}
