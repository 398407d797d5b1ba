package io.flotilla.broker.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.peer.ClusterIds;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.broker.request.TestClient;
import io.flotilla.raft.core.Role;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeReplicasResponse.Peer;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What brokers tell of their replicas, in good days and in bad. */
class DescribeReplicasHandlerTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestClient client = new TestClient(cluster);
    private int leader;
    private int follower;

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.awaitEqualReplicas();
    }

    private DescribeReplicasResponse ask(int broker, DescribeReplicasRequest request) {
        DescribeReplicasHandler handler = new DescribeReplicasHandler(
                broker,
                TestClient.metadata(cluster),
                cluster.broker(broker).replicas(),
                cluster.broker(broker).shards(),
                List::of,
                cluster.loop,
                () -> new ClusterIds(new ClusterIdentity("cluster", null), Map.of()));
        return client.ask(handler, 0, request).join();
    }

    private Replica ask(int broker, String topic, int partition) {
        DescribeReplicasRequest.Topic wanted = new DescribeReplicasRequest.Topic(topic, List.of(partition));
        return ask(broker, new DescribeReplicasRequest(List.of(wanted), false))
                .replicas()
                .get(0);
    }

    private Replica ask(int broker) {
        return ask(broker, TestCluster.TOPIC, 0);
    }

    @Test
    void aLeaderTellsOfItsFollowersToo() {
        Replica told = ask(leader);
        assertThat(told.state()).isEqualTo(ReplicaCodes.OPEN);
        assertThat(told.role()).isEqualTo((byte) Role.LEADER.ordinal());
        assertThat(told.leading()).isTrue();
        assertThat(told.leaderId()).isEqualTo(leader);
        assertThat(told.voters()).containsExactly(1, 2, 3);
        assertThat(told.assigned()).containsExactly(1, 2, 3);
        assertThat(told.highWatermark()).isEqualTo(2);
        assertThat(told.logEndOffset()).isEqualTo(2);
        assertThat(told.commitIndex()).isEqualTo(told.lastIndex()).isEqualTo(told.syncedIndex());
        assertThat(told.followers()).hasSize(2).allSatisfy(peer -> {
            assertThat(peer.up()).isTrue();
            assertThat(peer.matchIndex()).isEqualTo(told.lastIndex());
        });
    }

    @Test
    void namesTheTransactionThatHoldsTheLastStableOffset() {
        assertThat(ask(leader).txnProducerId()).isEqualTo(-1);
        TestTransactions transactions = new TestTransactions(cluster);
        transactions.write(7, 3, 0, "oldest");
        cluster.loop.advance(2_000);
        transactions.write(8, 0, 0, "newer");
        Replica replica = ask(leader);
        assertThat(replica.lastStableOffset()).isEqualTo(2).isEqualTo(replica.txnFirstOffset());
        assertThat(replica.txnProducerId()).isEqualTo(7);
        assertThat(replica.txnProducerEpoch()).isEqualTo((short) 3);
        assertThat(replica.txnAgeMs()).isBetween(2_000L, 3_000L);
    }

    @Test
    void aFollowerTellsOfItself() {
        Replica told = ask(follower);
        assertThat(told.role()).isEqualTo((byte) Role.FOLLOWER.ordinal());
        assertThat(told.leading()).isFalse();
        assertThat(told.leaderId()).isEqualTo(leader);
        assertThat(told.followers()).isEmpty();
    }

    @Test
    void aBrokerTellsHowLongOthersAreSilent() {
        cluster.kill(follower);
        cluster.loop.advance(2000);
        DescribeReplicasResponse told = ask(leader, new DescribeReplicasRequest(null, false));
        assertThat(told.brokerId()).isEqualTo(leader);
        int other = 6 - leader - follower;
        assertThat(told.peers()).extracting(Peer::brokerId).containsExactlyInAnyOrder(follower, other);
        for (Peer peer : told.peers()) {
            assertThat(peer.alive()).isEqualTo(peer.brokerId() == other);
            assertThat(peer.silentMs())
                    .isBetween(peer.brokerId() == other ? 0L : 1500L, peer.brokerId() == other ? 300L : 3000L);
        }
    }

    @Test
    void aStoppedReplicaSaysWhy() {
        cluster.failReplica(follower);
        Replica told = ask(follower);
        assertThat(told.state()).isEqualTo(ReplicaCodes.STOPPED);
        assertThat(told.problem()).isEqualTo("failed by the test");
        assertThat(told.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aReplicaOnAFullDiskSaysThatItTakesNoRecords() throws IOException {
        cluster.replica(leader).directory().upkeep(Long.MAX_VALUE);
        Replica told = ask(leader);
        assertThat(told.state()).isEqualTo(ReplicaCodes.OPEN);
        assertThat(told.problem()).endsWith(" is short of space");
    }

    @Test
    void aBriefAnswerHasOnlyTheReplicasThatNeedAttention() throws IOException {
        assertThat(briefly(leader)).containsExactly("__cluster_metadata");
        assertThat(ask(leader, new DescribeReplicasRequest(null, true)).omitted())
                .isEqualTo(1);

        int other = 6 - leader - follower;
        cluster.replica(other).directory().upkeep(Long.MAX_VALUE);
        assertThat(briefly(other)).as("on a full disk").contains(TestCluster.TOPIC);
        cluster.replica(other).directory().upkeep(0);
        new TestTransactions(cluster).write(7, 3, 0, "open");
        assertThat(briefly(leader)).as("with an open transaction").contains(TestCluster.TOPIC);
    }

    @Test
    void aBriefAnswerHasAStoppedReplica() {
        cluster.failReplica(follower);
        assertThat(briefly(follower)).contains(TestCluster.TOPIC);
    }

    private List<String> briefly(int broker) {
        return ask(broker, new DescribeReplicasRequest(null, true)).replicas().stream()
                .map(Replica::topic)
                .toList();
    }

    @Test
    void whatIsNotThereIsTold() {
        assertThat(ask(leader, "missing", 0).state()).isEqualTo(ReplicaCodes.UNKNOWN);
        assertThat(ask(leader, TestCluster.TOPIC, 9).state()).isEqualTo(ReplicaCodes.UNKNOWN);
    }

    @Test
    void allReplicasAreToldWhenNoneIsNamed() {
        cluster.createTopic("other", 2);
        assertThat(ask(leader, new DescribeReplicasRequest(null, false)).replicas())
                .extracting(replica -> replica.topic() + "-" + replica.partition() + " " + replica.state())
                .containsExactly("__cluster_metadata-0 4", "other-0 2", "other-1 2", "topic-0 2");
    }
}
