package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A user logs in with SCRAM over TLS, and ACLs limit what it may do. */
@ExtendWith(SharedCluster.class)
final class AclSmokeTest {
    @Test
    void aUserReachesOnlyItsOwnTopics(FeatureBroker broker) throws Exception {
        Clients ann = broker.cluster().createUser("ann").clients();
        broker.cli().out("topic create ann-notes -p 1");
        broker.cli().out("topic create bob-notes -p 1");

        ann.produce(new TopicPartition("ann-notes", 0), "mine");

        assertThat(Clients.values(ann.consume("ann-notes", 1))).containsExactly("mine");
        assertThatThrownBy(() -> ann.produce(new TopicPartition("bob-notes", 0), "not mine"))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
        assertThatThrownBy(() -> ann.consumeAll("bob-notes")).isInstanceOf(TopicAuthorizationException.class);
    }
}
