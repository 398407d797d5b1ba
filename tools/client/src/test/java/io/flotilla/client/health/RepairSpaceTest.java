package io.flotilla.client.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.wire.message.BrokerState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RepairSpaceTest {
    @Test
    void missingSpaceIsAdviceThatQuotesOneRunningBrokerAndEachThatIsDown() {
        List<Finding> findings =
                findings(broker(1, true, "A"), broker(2, true, "B"), broker(3, true, null), broker(4, false, "D"));

        assertThat(findings)
                .extracting(Finding::message)
                .containsExactly(
                        "The loss of broker 4 cannot be repaired fully: D",
                        "If broker 1 were lost, the balancer could not repair it fully: A. Space is also missing for a loss of broker 2");
        assertThat(new Health(findings).status()).isEqualTo(Health.Status.HEALTHY);
    }

    @Test
    void enoughSpaceIsNoFinding() {
        assertThat(findings(broker(1, true, null), broker(2, false, null))).isEmpty();
    }

    private static List<Finding> findings(Balancing.Broker... brokers) {
        var status = new Balancing.Status(1, true, false, List.of(brokers), 0, 0, 0, List.of(), List.of());
        var cluster = new ClusterState(
                "c",
                Optional.empty(),
                List.of(),
                null,
                null,
                List.of(),
                Optional.of(status),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
        return DiskChecks.repairs(cluster).toList();
    }

    private static Balancing.Broker broker(int id, boolean alive, String missingSpace) {
        return new Balancing.Broker(
                id, null, null, BrokerState.ACTIVE, alive, true, 0, 0, 0, 0, 0, 0, null, missingSpace);
    }
}
