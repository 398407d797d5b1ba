package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker that was told to stop, and that somebody still has to take over from. */
class HandOverTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    private Assignment assignment() {
        return cluster.image(3).topic("t").assignments().get(0);
    }

    private boolean isLedByTheFirst() {
        return cluster.broker(1).broker().replicas().all().stream()
                .anyMatch(replica -> replica.name().equals("t-0") && replica.isLeading());
    }

    /** With the replicas that were wanted when it was told to stop, it would undo what others have done since. */
    @Test
    void whoStopsMovesReplicasAsWantedNowWhileItLeads() {
        cluster.start(3);
        cluster.createTopic("t", 1, 2, 3);
        cluster.runUntil(this::isLedByTheFirst);

        cluster.broker(1).stop();
        cluster.broker(2).process().halt(); // It was to take over.
        cluster.reassign("t", 1, 3);
        cluster.runUntil(() -> assignment().replicas().equals(List.of(1, 3)));
        assertThat(isLedByTheFirst()).isTrue();
    }
}
