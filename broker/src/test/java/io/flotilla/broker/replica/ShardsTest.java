package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What comes from other brokers, on its way to the groups. */
class ShardsTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void aBrokerCountsAsAliveWhileItAnswers() {
        assertThat(cluster.broker(1).liveness().isAlive(2)).isTrue();
        cluster.cutOff(2);
        assertThat(cluster.broker(1).liveness().isAlive(2)).isFalse();
        assertThat(cluster.broker(1).liveness().isAlive(1)).isTrue();
        cluster.reconnect(2);
        cluster.await(() -> cluster.broker(1).liveness().isAlive(2));
    }

    @Test
    void leadersMakeThemselvesKnownToAll() {
        int leader = cluster.awaitLeader();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(cluster.knownLeader(broker)).isEqualTo(leader);
        }
        cluster.cutOff(leader);
        int next = cluster.awaitLeaderOtherThan(leader);
        cluster.reconnect(leader);
        cluster.await(() -> cluster.knownLeader(leader) == next);
    }

    @Test
    void whoHasMissedAnAnnouncementIsToldAgain() {
        TestCluster four = new TestCluster(2, Map.of(), 4);
        four.startAll();
        four.awaitLeader();
        four.loseAnnouncements(4, true);
        four.createTopic("elsewhere", 1);
        four.loseAnnouncements(4, false);
        PartitionId partition = new PartitionId(TestCluster.topicId("elsewhere"), 0);
        four.await(() -> four.broker(4).leaders().leader(partition) != null);
        four.stopAll();
    }

    @Test
    void whoComesUpIsNotToldWhoLedADeletedPartition() {
        cluster.createTopic("deleted", 1);
        cluster.deleteTopic("deleted");
        cluster.stop(3);
        cluster.start(3);
        cluster.loop.advance(1000);
        assertThat(cluster.knownLeader(3)).isEqualTo(cluster.leader());
        PartitionId deleted = new PartitionId(TestCluster.topicId("deleted"), 0);
        assertThat(cluster.broker(3).leaders().leader(deleted)).isNull();
    }

    @Test
    void idleBrokersWakeUpForHeartbeatsAndOnceASecond() {
        cluster.awaitLeader();
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_000);
        long before = cluster.loop.timersFired();
        cluster.loop.advance(10_000);
        long heartbeats = 3 * 10_000 / TestBroker.HEARTBEAT_MS;
        assertThat(cluster.loop.timersFired() - before).isBetween(heartbeats, heartbeats + 3 * 10);
    }

    @Test
    void afterIdlenessFollowersHearOfACommitSoon() {
        int leader = cluster.awaitLeader();
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_050);
        assertThat(cluster.produce(leader, Batches.of("a")).baseOffset()).isZero();
        cluster.loop.advance(100);
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(cluster.replica(broker).highWatermark()).isEqualTo(1);
        }
    }

    @Test
    void framesThatMakeNoSenseDoNoHarm() {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            byte[] noise = new byte[1 + random.nextInt(60)];
            random.nextBytes(noise);
            noise[0] = new byte[] {PeerFrame.MESSAGES, PeerFrame.HEARTBEAT, PeerFrame.GROUPS, 99}[random.nextInt(4)];
            ByteBuf frame = PooledByteBufAllocator.DEFAULT.buffer().writeBytes(noise);
            cluster.loop.execute(() -> cluster.broker(1).receive(2, frame));
            cluster.loop.run();
        }
        cluster.loop.advance(1000);
        int leader = cluster.awaitLeader();
        assertThat(cluster.produce(leader, Batches.of("a")).baseOffset()).isZero();
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(1)).containsExactly("0:a");
    }
}
