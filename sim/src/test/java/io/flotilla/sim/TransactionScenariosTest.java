package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.world.Variant;
import java.util.List;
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
