package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code min.insync.replicas} above a majority. */
class MinInSyncTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("min.insync.replicas", "3"));

    private CompletableFuture<ProduceResult> send(ByteBuf batch) {
        return send(batch, 5);
    }

    private CompletableFuture<ProduceResult> send(ByteBuf batch, int timeoutSeconds) {
        long timeoutNanos = TimeUnit.SECONDS.toNanos(timeoutSeconds);
        CompletableFuture<ProduceResult> answer = new CompletableFuture<>();
        Replica leader = cluster.replica(cluster.awaitLeader());
        cluster.loop.execute(() ->
                leader.writes().produce(batch, Acks.ALL, cluster.loop.nanoTime() + timeoutNanos, answer::complete));
        cluster.loop.run();
        return answer;
    }

    private ErrorCode await(CompletableFuture<ProduceResult> answer) {
        cluster.await(answer::isDone);
        return answer.join().error();
    }

    private CompletableFuture<ProduceResult> committedWithoutBrokerThree(ByteBuf batch) {
        cluster.broker(3).holdDisk();
        CompletableFuture<ProduceResult> answer = send(batch);
        cluster.loop.advance(500);
        assertThat(cluster.replica(1).highWatermark()).isEqualTo(1);
        assertThat(answer).isNotDone();
        return answer;
    }

    @Test
    void aFollowerOnAFullDiskDoesNotCount() throws IOException {
        cluster.configureTopic(Map.of("min.insync.replicas", "3"));
        cluster.broker(cluster.awaitLeader() % 3 + 1).directory("/data").upkeep(Long.MAX_VALUE);
        assertThat(send(Batches.of("its acknowledgement reports the shortage"))).isNotCompletedExceptionally();
        cluster.loop.advance(2_000);
        assertThat(send(Batches.of("refused")))
                .isCompletedWithValueMatching(result -> result.error() == ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void theAnswerWaitsForTheThirdCopyAndSoDoesThatToARetry() {
        CompletableFuture<ProduceResult> answer = committedWithoutBrokerThree(Batches.of(7, 0, 0, "a"));
        CompletableFuture<ProduceResult> retry = send(Batches.of(7, 0, 0, "a"));
        assertThat(retry).isNotDone();
        cluster.broker(3).releaseDisk();
        assertThat(await(answer)).isEqualTo(ErrorCode.NONE);
        assertThat(await(retry)).isEqualTo(ErrorCode.NONE);
        assertThat(List.of(answer.join(), retry.join()))
                .extracting(ProduceResult::baseOffset)
                .containsExactly(0L, 0L);
        assertThat(cluster.records(1)).containsExactly("0:a");
    }

    @Test
    void withAReplicaDownOnlyAcksAllIsRefusedAndNothingIsAppended() {
        cluster.stop(3);
        assertThat(await(send(Batches.of("refused")))).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(cluster.produce(1, Batches.of("acks=1")).error()).isEqualTo(ErrorCode.NONE);
        cluster.start(3);
        cluster.await(() -> cluster.replica(1).group().core().inSyncReplicas().size() == 3);
        assertThat(await(send(Batches.of("all")))).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.records(1)).containsExactly("0:acks=1", "1:all");
    }

    @Test
    void aReplicaThatGoesDownAfterTheAppendFailsTheWait() {
        CompletableFuture<ProduceResult> answer = committedWithoutBrokerThree(Batches.of("a"));
        cluster.cutOff(3);
        assertThat(await(answer)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        cluster.broker(3).releaseDisk();
    }

    @Test
    void theWaitEndsAtTheProducersDeadline() {
        assertThat(await(committedWithoutBrokerThree(Batches.of("a")))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        cluster.broker(3).releaseDisk();
    }

    @Test
    void loweringTheSettingReleasesWaitingProducers() {
        CompletableFuture<ProduceResult> answer = committedWithoutBrokerThree(Batches.of("a"));
        cluster.configureTopic(Map.of("min.insync.replicas", "2"));
        assertThat(await(answer)).isEqualTo(ErrorCode.NONE);
        cluster.broker(3).releaseDisk();
    }

    @Test
    void theSettingIsCappedAtTheReplicationFactor() {
        cluster.configureTopic(Map.of("min.insync.replicas", "5"));
        assertThat(await(send(Batches.of("three")))).isEqualTo(ErrorCode.NONE);
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        assertThat(await(send(Batches.of("one")))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void theThirdCopyOfOneBatchDoesNotAcknowledgeTheNext() {
        CompletableFuture<ProduceResult> first = committedWithoutBrokerThree(Batches.of("a"));
        List<CompletableFuture<ProduceResult>> answers = new ArrayList<>(List.of(first));
        List<Long> answeredAtEachSync = new ArrayList<>();
        cluster.broker(3).releaseDisk((operation, path) -> {
            if (operation == Operation.SYNC) {
                if (answers.size() == 1) {
                    answers.add(send(Batches.of("b")));
                }
                cluster.await(() -> cluster.replica(1).highWatermark() == 2);
                answeredAtEachSync.add(
                        answers.stream().filter(CompletableFuture::isDone).count());
            }
        });

        assertThat(answers).extracting(this::await).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        assertThat(answeredAtEachSync).startsWith(0L).contains(1L);
    }

    @Test
    void onlyAnIdempotentProducerRetriesEarlyWhenTheThirdCopyStallsAndMemoryIsShort() {
        cluster.broker(1).shards().watchRequestBudget(() -> true);
        cluster.broker(3).holdDisk();
        CompletableFuture<ProduceResult> idempotent = send(Batches.of(7, 0, 0, "a"), 60);
        CompletableFuture<ProduceResult> plain = send(Batches.of("b"), 60);

        assertThat(await(idempotent)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(plain).isNotDone();
        cluster.broker(3).releaseDisk();
        assertThat(await(plain)).isEqualTo(ErrorCode.NONE);
        assertThat(await(send(Batches.of(7, 0, 0, "a")))).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.records(1)).containsExactly("0:a", "1:b");
    }

    /** A restore leaves one voter, whose disk would hold the only copy of a record. */
    @Test
    void aRestoredPartitionRefusesProducersUntilAMajorityVotesAgain() {
        cluster.cutOff(2);
        cluster.cutOff(3);
        Replica survivor = cluster.replica(1);
        cluster.await(() -> !survivor.isElected());
        survivor.awaitMajorityOfVoters();
        assertThat(survivor.group().forceSoleVoter(RecoveryTerms.next(survivor.term(), 0)))
                .isNull();
        cluster.await(survivor::isLeading);
        assertThat(cluster.produce(1, Batches.of("refused")).error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        cluster.reconnect(2);
        cluster.await(() -> survivor.quorum().configuration().voters().size() == 2);
        assertThat(cluster.produce(1, Batches.of("a")).error()).isEqualTo(ErrorCode.NONE);
    }
}
