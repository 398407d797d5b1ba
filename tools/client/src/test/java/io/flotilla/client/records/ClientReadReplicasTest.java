package io.flotilla.client.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.frame.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientReadReplicasTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    private final ReadReplicas replicas = new ReadReplicas("b");

    @BeforeEach
    void redirect() {
        replicas.redirect(ORDERS, FOLLOWER, 0);
    }

    @Test
    void staysWithTheFollowerUntilItsLeaseEnds() {
        replicas.redirect(ORDERS, -1, 1);

        assertThat(replicas.broker(ORDERS, LEADER, ReadReplicas.LEASE_NANOS - 1))
                .isEqualTo(FOLLOWER);
        assertThat(replicas.broker(ORDERS, LEADER, ReadReplicas.LEASE_NANOS)).isEqualTo(LEADER);
    }

    @Test
    void keepsItsRackWhenTheFollowerSendsItBack() {
        assertThat(replicas.abandon(FOLLOWER, ErrorCode.NOT_LEADER_OR_FOLLOWER, 0))
                .isTrue();

        assertThat(replicas.broker(ORDERS, LEADER, 0)).isEqualTo(LEADER);
        assertThat(replicas.rack(0)).isEqualTo("b");
    }

    @Test
    void leavesOutItsRackForAWhileAfterTheFollowerFails() {
        assertThat(replicas.abandon(FOLLOWER, ErrorCode.OFFSET_OUT_OF_RANGE, 0)).isTrue();

        assertThat(replicas.rack(0)).isEmpty();
        assertThat(replicas.rack(ReadReplicas.WITHOUT_RACK_NANOS)).isEqualTo("b");
    }

    @Test
    void aLeadersErrorChangesNothing() {
        assertThat(replicas.abandon(LEADER, ErrorCode.OFFSET_OUT_OF_RANGE, 0)).isFalse();

        assertThat(replicas.broker(ORDERS, LEADER, 0)).isEqualTo(FOLLOWER);
        assertThat(replicas.rack(0)).isEqualTo("b");
    }
}
