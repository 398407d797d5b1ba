package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader that is offered more than it may hold slows its producers down, and refuses them only when it cannot go on. */
class BacklogTest {
    private static final int KIBIBYTE = 1 << 10;
    private static final int MEBIBYTE = 1 << 20;

    /** So many batches of a kibibyte fill a partition here. */
    private static final int FULL = 8;

    private static final long TIMEOUT_MS = 1_000;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    BacklogTest() {
        limitPartitionsTo(FULL * KIBIBYTE);
    }

    private void limitPartitionsTo(long bytes) {
        cluster.brokers.values().forEach(broker -> broker.rules = Rules.ALL.withMaxUnsettledBytes(bytes));
    }

    private int leader;
    private Replica replica;

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
        replica = cluster.replica(leader);
    }

    private void holdDisks() {
        IntStream.rangeClosed(1, 3).forEach(broker -> cluster.broker(broker).holdDisk());
    }

    private CompletableFuture<ProduceResult> send(Replica to, ByteBuf batch, Acks acks) {
        CompletableFuture<ProduceResult> answer = new CompletableFuture<>();
        long deadline = cluster.loop.nanoTime() + TIMEOUT_MS * 1_000_000;
        cluster.loop.execute(() -> to.writes().produce(batch, acks, deadline, answer::complete));
        cluster.loop.run();
        return answer;
    }

    private List<CompletableFuture<ProduceResult>> sendMany(Replica to, int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> send(to, Batches.of("x".repeat(bytes)), Acks.MAJORITY))
                .toList();
    }

    private void assertStoredInOrder(List<CompletableFuture<ProduceResult>> answers, long firstOffset) {
        cluster.await(() -> answers.stream().allMatch(CompletableFuture::isDone));
        for (int i = 0; i < answers.size(); i++) {
            ReplicaTest.assertStored(answers.get(i).join(), firstOffset + i);
        }
    }

    @Test
    void aBurstWaitsWithoutTimingOutAndIsStoredInOrder() {
        holdDisks();
        List<CompletableFuture<ProduceResult>> answers = new ArrayList<>(sendMany(replica, FULL, KIBIBYTE));
        for (int sequence = 0; sequence < 40; sequence++) {
            answers.add(send(replica, Batches.of(7, 0, sequence, "small"), Acks.ALL));
        }
        cluster.loop.advance(10 * TIMEOUT_MS);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        assertThat(replica.log().logEndOffset()).isEqualTo(FULL);

        cluster.letCommit();
        answers.add(send(replica, Batches.of("later"), Acks.ALL));
        assertStoredInOrder(answers, 0);
    }

    @Test
    void aTransferThatFailsRefusesNoBatch() {
        int target = leader % 3 + 1;
        cluster.awaitEqualReplicas();
        cluster.broker(target).holdDisk();
        assertStoredInOrder(sendMany(replica, 1, 10), 0);
        cluster.loop.execute(() -> replica.group().transferLeadership(target));
        List<CompletableFuture<ProduceResult>> answers = sendMany(replica, 3, 10);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        assertStoredInOrder(answers, 1);
        cluster.letCommit();
    }

    @Test
    void aCoordinatorWaitsForTheLeadersDiskAndKnowsItsOffsets() {
        cluster.broker(leader).holdDisk();
        assertStoredInOrder(sendMany(replica, FULL, KIBIBYTE), 0);
        List<CompletableFuture<Long>> appended = new ArrayList<>();
        cluster.loop.execute(() -> {
            appended.add(replica.append(Batches.of("a", "b")));
            appended.add(replica.append(Batches.of("c")));
        });
        cluster.loop.advance(TIMEOUT_MS);
        assertThat(appended).noneMatch(CompletableFuture::isDone);
        assertThat(replica.logEndOffset()).isEqualTo(FULL + 3);

        cluster.letCommit();
        cluster.await(appended.get(1)::isDone);
        assertThat(appended).map(CompletableFuture::join).containsExactly(FULL + 0L, FULL + 2L);
    }

    /** They build on the refused one. */
    @Test
    void aStateMachinesRefusedBatchFailsThoseThatWaitBehindIt() {
        cluster.changeSettings(Map.of("segment.bytes", String.valueOf(16 * KIBIBYTE)));
        holdDisks();
        sendMany(replica, FULL, KIBIBYTE);
        CompletableFuture<Long> tooLarge = append(Batches.of("x".repeat(16 * KIBIBYTE)));
        CompletableFuture<Long> next = append(Batches.of("next"));

        cluster.letCommit();
        cluster.await(next::isDone);
        assertThat(List.of(tooLarge, next)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(replica.logEndOffset()).isEqualTo(FULL);
    }

    private CompletableFuture<Long> append(ByteBuf batch) {
        CompletableFuture<Long> appended =
                CompletableFuture.completedFuture(batch).thenComposeAsync(replica::append, cluster.loop);
        cluster.loop.run();
        return appended;
    }

    @Test
    void aLeaderWithoutAMajorityEndsWhatWaits() {
        cluster.cutOff(leader);
        List<CompletableFuture<ProduceResult>> answers = sendMany(replica, FULL + 2, KIBIBYTE);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        cluster.await(() -> !replica.isLeading());
        assertThat(answers).map(answer -> answer.getNow(null).error()).containsOnly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(replica.logEndOffset()).isEqualTo(FULL);
    }

    @Test
    void aStalledPartitionRefusesBatchesUntilItCommitsAgain() {
        holdDisks();
        List<CompletableFuture<ProduceResult>> answers = sendMany(replica, FULL + 1, KIBIBYTE);
        cluster.loop.advance((Backlog.STALL_SECONDS - 1) * 1000);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        cluster.loop.advance(2_000);
        assertThat(answers.get(0).getNow(null).error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(answers.get(FULL).getNow(null).error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        CompletableFuture<ProduceResult> next = send(replica, Batches.of("refused"), Acks.MAJORITY);
        cluster.loop.advance(200);
        assertThat(next.getNow(null).error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        cluster.letCommit();
        cluster.await(() -> replica.highWatermark() == FULL);
        assertStoredInOrder(List.of(send(replica, Batches.of("stored"), Acks.MAJORITY)), FULL);
    }

    @Test
    void anIdlePartitionIsNotStalled() {
        cluster.loop.advance(2 * Backlog.STALL_SECONDS * 1000);
        holdDisks();
        CompletableFuture<ProduceResult> answer = send(replica, Batches.of("a"), Acks.MAJORITY);
        cluster.loop.advance(10 * TIMEOUT_MS);
        cluster.letCommit();
        assertStoredInOrder(List.of(answer), 0);
    }

    @Test
    void aPartitionBelowItsOwnLimitWaitsWhenItsDiskIsFarBehind() {
        cluster.stopAll();
        limitPartitionsTo(Long.MAX_VALUE);
        cluster.startAll();
        replica = cluster.replica(cluster.awaitLeader());
        holdDisks();
        List<CompletableFuture<ProduceResult>> answers = sendMany(replica, 130, MEBIBYTE);
        assertThat(replica.log().logEndOffset()).isEqualTo(128);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        // Writing all that to three disks in memory would not fit the heap.
        IntStream.rangeClosed(1, 3).forEach(cluster::kill);
    }

    @Test
    void aBatchThatArrivesJustAsThereIsRoomDoesNotOvertakeThoseThatWait() {
        holdDisks();
        List<CompletableFuture<ProduceResult>> answers = new ArrayList<>(sendMany(replica, 2 * FULL, KIBIBYTE));
        CompletableFuture<ProduceResult> last = new CompletableFuture<>();
        var _ = answers.get(0)
                .thenRun(() -> replica.writes()
                        .produce(Batches.of("last"), Acks.MAJORITY, Replica.NO_DEADLINE, last::complete));
        answers.add(last);

        cluster.broker(leader).releaseDisk();
        cluster.letCommit();
        assertStoredInOrder(answers, 0);
        assertThat(replica.logEndOffset()).isEqualTo(answers.size());
    }
}
