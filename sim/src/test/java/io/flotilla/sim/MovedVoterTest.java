package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.world.SimBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker whose properties have an address of a voter that is not right any more. */
class MovedVoterTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    /** Others reach it, and pass on what it asks of that voter, so it would look for the fault with them. */
    @Test
    void saysThatItDoesNotReachTheOneThatLeadsTheMetadata() {
        cluster.start(3);
        int leader = cluster.leaderOf("__cluster_metadata-0");
        SimBroker broker = cluster.add(CalmCluster.VOTERS.replace(SimBroker.host(leader), "10.0.0.9"));
        cluster.runUntil(() -> cluster.image(leader).brokers().containsKey(broker.id()));
        cluster.run(5_000);
        assertThat(broker.isReady()).isFalse();
        assertThat(broker.broker().health().problems())
                .contains("cannot reach these metadata voters: broker " + leader + " at 10.0.0.9:9092")
                .anyMatch(
                        problem -> problem.contains("cannot reach each other: check controller.quorum.voters of both"));
    }
}
