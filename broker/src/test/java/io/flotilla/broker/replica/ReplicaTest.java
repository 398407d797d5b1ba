package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.balance.LeaderRelief;
import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.fitness.Problem;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.host.GroupListener;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a produce becomes, with everything that may come in between. */
class ReplicaTest {
    private static final int SEGMENT_BYTES = 16_384;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("segment.bytes", String.valueOf(SEGMENT_BYTES)));

    private int leader;
    private int follower;

    @BeforeEach
    void whoIsWho() {
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
    }

    private void holdDisks() {
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).holdDisk();
        }
    }

    private void releaseDisks() {
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).releaseDisk();
        }
    }

    static void assertStored(ProduceResult result, long baseOffset) {
        assertThat(result.error()).as(result.message()).isEqualTo(ErrorCode.NONE);
        assertThat(result.baseOffset()).isEqualTo(baseOffset);
    }

    @Test
    void aProducedBatchGetsTheNextOffsetsOnEveryReplica() {
        assertThat(leader).as("the first replica in the list is preferred").isEqualTo(1);
        assertStored(cluster.produce(leader, Batches.of("a", "b")), 0);
        assertStored(cluster.produce(leader, Batches.of("c")), 2);
        cluster.awaitEqualReplicas();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(cluster.records(broker)).containsExactly("0:a", "1:b", "2:c");
        }
    }

    @Test
    void offsetsHaveNoHolesWhereLeadersChanged() {
        cluster.produce(leader, Batches.of("a"));
        cluster.cutOff(leader);
        int next = cluster.awaitLeaderOtherThan(leader);
        assertStored(cluster.produce(next, Batches.of("b")), 1);
    }

    @Test
    void nothingIsAcknowledgedBeforeAMajorityHasItOnDisk() {
        holdDisks();
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("a"));
        cluster.broker(leader).releaseDisk();
        assertThat(answer).as("on one disk").isNotDone();
        assertThat(cluster.replica(leader).highWatermark()).isZero();
        cluster.broker(follower).releaseDisk();
        assertThat(answer).as("on two disks").isDone();
        assertThat(cluster.replica(leader).highWatermark()).isEqualTo(1);
        releaseDisks();
    }

    @Test
    void followersOnDiskAreAMajorityWithoutTheLeader() {
        cluster.broker(leader).holdDisk();
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("a"));
        cluster.await(answer::isDone);
        assertStored(answer.join(), 0);
        releaseDisks();
    }

    @Test
    void aLeaderWhoseDiskHangsMakesWay() {
        int other = 6 - leader - follower;
        cluster.broker(leader).holdDisk();
        cluster.broker(other).holdDisk();
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("a"));
        hang(leader);
        relieveLeader(Set.of(follower));
        cluster.loop.run();
        assertThat(cluster.leader())
                .as("nothing can be committed without this disk, and nobody elected")
                .isEqualTo(leader);

        cluster.broker(other).releaseDisk();
        cluster.await(answer::isDone);
        assertStored(answer.join(), 0);
        relieveLeader(Set.of(follower));
        assertThat(cluster.awaitLeaderOtherThan(leader)).isEqualTo(follower);
        releaseDisks();
    }

    @Test
    void aLeaderWhoseDiskHangsMakesWayForOthersThatCouldDoWithoutIt() {
        int other = 6 - leader - follower;
        cluster.broker(leader).holdDisk();
        cluster.broker(other).holdDisk();
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("a"));
        hang(leader);
        relieveLeader(Set.of(follower, other));
        cluster.loop.run();
        assertThat(answer.join().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        cluster.broker(other).releaseDisk();
        assertThat(cluster.awaitLeaderOtherThan(leader)).isEqualTo(follower);
        releaseDisks();
    }

    private void relieveLeader(Set<Integer> successors) {
        Replica replica = cluster.replica(leader);
        assertThat(replica.directory().isHanging()).isTrue();
        LeaderRelief.handOver(
                replica, Problem.of(Reason.DISK_HANGING, replica.directory(), "hangs"), successors, successors);
    }

    private void hang(int broker) {
        for (int second = 0; second <= 10; second++) {
            cluster.broker(broker).directory("/data").watch();
        }
        assertThat(cluster.replica(broker).directory().isHanging()).isTrue();
    }

    @Test
    void onlyTheLeaderTakesBatches() {
        assertThat(cluster.produce(follower, Batches.of("a")).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(cluster.deleteRecords(follower, 0).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    /** Like the record that deletes a topic, it may be what makes room. */
    @Test
    void whatTheBrokerAppendsItselfIsTakenThoughTheDiskIsShortOfSpace() throws IOException {
        cluster.broker(leader).directory("/data").upkeep(Long.MAX_VALUE);
        assertThat(cluster.produce(leader, Batches.of("a")).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        CompletableFuture<Long> appended = cluster.replica(leader).append(Batches.of("b"));
        cluster.await(appended::isDone);
        assertThat(appended).isCompletedWithValue(0L);
    }

    @Test
    void aBatchLargerThanASegmentIsRefused() {
        String large = "x".repeat(SEGMENT_BYTES);
        assertThat(cluster.produce(leader, Batches.of(large)).error()).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
        assertStored(cluster.produce(leader, Batches.of("small")), 0);
    }

    // ---- configuration

    @Test
    void aConfigurationThatChangesWhileAReplicaIsOpenedCounts() {
        cluster.stop(follower);
        cluster.startWithSlowDisk(follower);
        cluster.configureTopic(Map.of("max.message.bytes", "12345", "segment.bytes", String.valueOf(SEGMENT_BYTES)));
        assertThat(cluster.replica(follower)).as("not open yet").isNull();
        cluster.broker(follower).releaseDisk();
        cluster.loop.run();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(cluster.replica(broker).config().maxMessageBytes()).isEqualTo(12345);
            assertThat(cluster.replica(broker).limits().maxMessageBytes()).isEqualTo(12345);
        }
    }

    @Test
    void aBatchMayBeAsLargeAsTheTopicAllowsNowAndASegmentHolds() {
        cluster.configureTopic(Map.of("max.message.bytes", "12345", "segment.bytes", "20000"));
        assertThat(cluster.replica(leader).maxBatchBytes()).isEqualTo(12_345);
        cluster.configureTopic(Map.of("max.message.bytes", "23456", "segment.bytes", "20000"));
        assertThat(cluster.replica(leader).maxBatchBytes()).isEqualTo(20_000);
    }

    // ---- when it leads

    /** What is committed may be more than it knows, until it has committed something itself (KIP-207). */
    @Test
    void whoIsElectedLeadsOnceItHasCommittedInItsTerm() {
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        Replica replica = cluster.replica(follower);
        CompletableFuture<ErrorCode> mayAnswer = new CompletableFuture<>();
        cluster.loop.execute(() -> {
            GroupListener events = replica.events;
            events.roleChanged(Role.LEADER, follower, replica.term() + 1);
            events.committed(replica.log().committedIndex());
            mayAnswer.complete(replica.checkLeading());
            events.roleChanged(Role.FOLLOWER, leader, replica.term() + 1);
        });
        cluster.loop.run();
        assertThat(mayAnswer.join()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
    }

    /** There was another leader in between, perhaps, so nothing from before holds. */
    @Test
    void whoLeadsAgainInANewerTermBeginsAnew() {
        holdDisks();
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("a"));
        Replica replica = cluster.replica(leader);
        CompletableFuture<ErrorCode> mayAnswer = new CompletableFuture<>();
        cluster.loop.execute(() -> {
            GroupListener events = replica.events;
            events.roleChanged(Role.LEADER, leader, replica.term() + 1);
            mayAnswer.complete(replica.checkLeading());
            events.roleChanged(Role.FOLLOWER, follower, replica.term() + 1);
        });
        cluster.loop.run();
        assertThat(mayAnswer.join()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(answer.join().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        releaseDisks();
    }

    // ---- waits that end otherwise

    @Test
    void aLeaderThatLosesTheLeadDoesNotClaimThatABatchIsLost() {
        cluster.cutOff(leader);
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of(7, 0, 0, "a"));
        assertThat(answer).isNotDone();
        cluster.await(answer::isDone);
        // To clients this means: ask again, it may or may not have been stored.
        assertThat(answer.join().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(cluster.replica(leader).isLeading()).isFalse();
    }

    @Test
    void anUncommittedBatchOfAnOldLeaderGivesWayAndItsProducerStateToo() {
        cluster.cutOff(leader);
        cluster.send(leader, Batches.of(7, 0, 0, "lost"));
        int next = cluster.awaitLeaderOtherThan(leader);
        cluster.produce(next, Batches.of("kept"));
        cluster.reconnect(leader);
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(leader)).containsExactly("0:kept");

        cluster.cutOff(next);
        int third = cluster.awaitLeaderOtherThan(next);
        assertStored(cluster.produce(third, Batches.of(7, 0, 0, "again")), 1);
    }

    @Test
    void aBatchNotCommittedInTimeTimesOutAndMayBeCommittedLater() {
        holdDisks();
        CompletableFuture<ProduceResult> answer = new CompletableFuture<>();
        long deadline = cluster.loop.nanoTime() + 1_000_000_000L;
        cluster.loop.execute(() ->
                cluster.replica(leader).writes().produce(Batches.of("slow"), Acks.ALL, deadline, answer::complete));
        cluster.await(answer::isDone);
        assertThat(answer.join().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        releaseDisks();
        cluster.awaitLeader();
        assertThat(cluster.records(leader)).containsExactly("0:slow");
    }

    @Test
    void stoppingAReplicaEndsWhatWaitsForIt() {
        holdDisks();
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("a"));
        cluster.stop(leader);
        assertThat(answer.join().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aBatchOnWhichAReplicaBreaksIsAnsweredAtOnce() {
        cluster.loop.execute(() -> cluster.replica(leader).log().close());
        assertThat(cluster.send(leader, Batches.of("a"))).isDone();
        assertThat(cluster.produce(leader, Batches.of("b")).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aFailedDiskStopsTheReplicaAndAnotherLeads() {
        cluster.produce(leader, Batches.of("a"));
        cluster.broker(leader).files.setFaults((operation, path) -> {
            if (operation == MemoryFileSystem.Operation.SYNC) {
                throw new IOException("sync failed");
            }
        });
        CompletableFuture<ProduceResult> answer = cluster.send(leader, Batches.of("b"));
        cluster.await(answer::isDone);
        assertThat(answer.join().error()).isIn(ErrorCode.NONE, ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(cluster.replica(leader).isFailed()).isTrue();
        int next = cluster.awaitLeaderOtherThan(leader);
        assertThat(cluster.records(next)).startsWith("0:a");
        assertThat(cluster.produce(leader, Batches.of("c")).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    /** A copier can still hold a partition that has been promoted. */
    @Test
    void aPartitionThatIsNoMirrorTakesNeitherCopiesNorTheSourcesLogStart() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a"));
        ReplicaMirror mirror = cluster.replica(leader).mirror();

        assertThat(mirror.startLogAt(1)).isFalse();
        assertThat(mirror.fillTo(5)).isFalse();
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(leader)).containsExactly("0:a");
        assertThat(cluster.replica(leader).logEndOffset()).isEqualTo(1);
    }

    @Test
    void aStateMachinesBatchFailsUnlessItIsCommittedInItsTerm() {
        int first = cluster.awaitLeader();
        assertThat(cluster.replica(first % 3 + 1).append(Batches.of("on a follower")))
                .isCompletedExceptionally();

        cluster.cutOff(first);
        CompletableFuture<Long> lost = cluster.replica(first).append(Batches.of("lost"));
        cluster.await(lost::isDone);
        assertThat(lost).isCompletedExceptionally();
    }

    /** A coordinator would otherwise go on answering from its state. */
    @Test
    void aLeaderThatStopsNoLongerLeadsAndItsListenersHearOfIt() {
        List<String> heard = new ArrayList<>();
        Replica stopping = cluster.replica(leader);
        stopping.events.addListeners(List.of(new ReplicaListener() {
            @Override
            public void committed(LedPartition replica, long highWatermark) {
                heard.add("committed " + highWatermark);
            }

            @Override
            public void leading(LedPartition replica) {
                heard.add("leading");
            }

            @Override
            public void notLeading() {
                heard.add("not leading");
            }
        }));
        cluster.produce(leader, Batches.of("a"));
        cluster.failReplica(leader);

        assertThat(stopping.isLeading()).isFalse();
        assertThat(heard).containsExactly("committed 1", "not leading");
    }
}
