package io.flotilla.broker.replica;

import static io.flotilla.broker.replica.ReplicaTest.assertStored;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Batches of idempotent producers are stored once and in their order, whatever comes in between (KIP-98). */
class IdempotentProducersTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private int leader;
    private int follower;

    @BeforeEach
    void whoIsWho() {
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
    }

    @Test
    void aRepeatedBatchIsAnsweredWithItsFirstOffsetAndStoredOnce() {
        cluster.produce(leader, Batches.of("plain"));
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a", "b")), 1);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 2, "c")), 3);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a", "b")), 1);
        assertThat(cluster.records(leader)).containsExactly("0:plain", "1:a", "2:b", "3:c");
    }

    @Test
    void aRepeatedBatchIsAnsweredWithTheTimeItWasAppended() {
        cluster.configureTopic(Map.of("message.timestamp.type", "LogAppendTime"));
        long time = cluster.produce(leader, Batches.of(7, 0, 0, "a")).logAppendTime();
        assertThat(time).isEqualTo(cluster.loop.millis());
        cluster.loop.advance(10);
        assertThat(cluster.produce(leader, Batches.of(7, 0, 0, "a")).logAppendTime())
                .isEqualTo(time);
    }

    @Test
    void aBatchRepeatedBeforeItIsCommittedIsAcknowledgedWhenItIs() {
        cluster.brokersRunning(true).forEach(broker -> cluster.broker(broker).holdDisk());
        CompletableFuture<ProduceResult> first = cluster.send(leader, Batches.of(7, 0, 0, "a"));
        CompletableFuture<ProduceResult> again = cluster.send(leader, Batches.of(7, 0, 0, "a"));
        assertThat(first).isNotDone();
        assertThat(again).isNotDone();
        cluster.letCommit();
        assertStored(first.join(), 0);
        assertStored(again.join(), 0);
        assertThat(cluster.records(leader)).containsExactly("0:a");
    }

    @Test
    void aGapInTheSequenceIsRefused() {
        cluster.produce(leader, Batches.of(7, 0, 0, "a"));
        assertThat(cluster.produce(leader, Batches.of(7, 0, 2, "c")).error())
                .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 1, "b")), 1);
    }

    @Test
    void aNewProducersFirstBatchIsNotOvertaken() {
        assertSentBack(Batches.of(7, 0, 1, "b"));
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a")), 0);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 1, "b")), 1);
    }

    @Test
    void aProducerThatWroteToADeletedTopicOfTheSameNameGoesOnWhenItComesAgain() {
        assertSentBack(Batches.of(7, 0, 5, "b"));
        assertSentBack(Batches.of(7, 0, Integer.MAX_VALUE, "a"));
        assertSentBack(Batches.of(7, 0, 5, "b"));
        assertStored(cluster.produce(leader, Batches.of(7, 0, Integer.MAX_VALUE, "a")), 0);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "b")), 1);
    }

    @Test
    void aNewProducersFirstBatchIsNotOvertakenWhereOthersWereForgotten() {
        cluster.produce(leader, Batches.of(6, 0, 0, "old"));
        forgetProducers();
        assertSentBack(Batches.of(7, 0, 1, "b"));
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a")), 1);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 1, "b")), 2);
    }

    @Test
    void aForgottenProducerGoesOnWhenItComesAgainHoweverOften() {
        cluster.produce(leader, Batches.of(7, 0, 0, "v0"));
        for (int i = 1; i < 3; i++) {
            forgetProducers();
            assertSentBack(Batches.of(7, 0, i, "v" + i));
            assertStored(cluster.produce(leader, Batches.of(7, 0, i, "v" + i)), i);
        }
    }

    @Test
    void aForgottenProducerGoesOnThoughItOnceGaveUpABatchThatWasSentBack() {
        assertSentBack(Batches.of(7, 0, 1, "given up"));
        assertStored(cluster.produce(leader, Batches.of(7, 1, 0, "a", "b")), 0);
        forgetProducers();
        assertSentBack(Batches.of(7, 1, 2, "c"));
        assertStored(cluster.produce(leader, Batches.of(7, 1, 2, "c")), 2);
    }

    @Test
    void onePassOfTheUpkeepForgetsMoreProducersThanFitASlice() {
        for (int id = 0; id < 1_100; id++) {
            var unused = cluster.send(leader, Batches.of(id, 0, 0, "a"));
        }
        cluster.awaitEqualReplicas();
        assertThat(cluster.replica(leader).log().producers().size()).isEqualTo(1_100);

        cluster.loop.shiftClock(TimeUnit.DAYS.toMillis(2));
        for (int i = 0; i < 1_000 && cluster.replica(leader).log().producers().size() == 1_100; i++) {
            cluster.loop.advance(100);
        }

        assertThat(cluster.replica(leader).log().producers().size()).isZero();
    }

    private void forgetProducers() {
        cluster.loop.advance(60_000);
        cluster.replica(leader).log().retention().forgetProducers(cluster.loop.millis(), 1_000);
    }

    @Test
    void theNextLeaderAsksANewProducerForItsFirstBatchAnew() {
        assertSentBack(Batches.of(7, 0, 1, "b"));
        int other = leader % 3 + 1;
        cluster.transfer(leader, other);
        cluster.transfer(other, leader);
        assertSentBack(Batches.of(7, 0, 1, "b"));
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a")), 0);
    }

    @Test
    void aNewProducersFirstBatchIsNotOvertakenDuringATransferThatFails() {
        assertSentBack(Batches.of(7, 0, 1, "b"));
        int term = cluster.replica(leader).term();
        cluster.loseMessages(follower, true);
        cluster.loop.execute(() -> cluster.replica(leader).group().transferLeadership(follower));
        CompletableFuture<ProduceResult> first = cluster.send(leader, Batches.of(7, 0, 0, "a"));
        assertStored(cluster.produce(leader, Batches.of(7, 0, 1, "b")), 1);
        assertStored(first.join(), 0);
        cluster.loseMessages(follower, false);
        cluster.awaitElections();
        assertThat(cluster.replica(leader).term())
                .as("the lead was not taken over")
                .isEqualTo(term);
    }

    /** It is sent back, then refused for the full disk, and so on: its next batch must not find room before it. */
    @Test
    void aNewProducersFirstBatchIsNotOvertakenWhenTheDiskHasRoomAgain() throws IOException {
        for (int first : new int[] {0, 1}) {
            int producer = 7 + first;
            for (int attempt = 0; attempt < 3; attempt++) {
                fillDisk(true);
                assertThat(cluster.produce(leader, Batches.of(producer, 0, first, "a"))
                                .error())
                        .isIn(ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NOT_LEADER_OR_FOLLOWER);
                fillDisk(false);
                assertSentBack(Batches.of(producer, 0, first + 1, "b"));
            }
            assertStored(cluster.produce(leader, Batches.of(producer, 0, first, "a")), 2 * first);
            assertStored(cluster.produce(leader, Batches.of(producer, 0, first + 1, "b")), 2 * first + 1);
        }
    }

    @Test
    void whatIsThereIsAcknowledgedThoughTheDiskIsFullByNow() throws IOException {
        cluster.produce(leader, Batches.of(7, 0, 0, "a"));
        fillDisk(true);
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a")), 0);
        assertThat(cluster.produce(leader, Batches.of(7, 0, 1, "b")).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    private void fillDisk(boolean isFull) throws IOException {
        cluster.broker(leader).directory("/data").upkeep(isFull ? Long.MAX_VALUE : 0);
    }

    private void assertSentBack(ByteBuf batch) {
        ErrorCode error = cluster.produce(leader, batch).error();
        assertThat(error).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aBatchRepeatedAfterManyLaterOnesIsSaidToBeThere() {
        for (int i = 0; i < 8; i++) {
            cluster.produce(leader, Batches.of(7, 0, i, "v" + i));
        }
        assertThat(cluster.produce(leader, Batches.of(7, 0, 0, "v0")).error())
                .isEqualTo(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);
        assertThat(cluster.records(leader)).hasSize(8);
    }

    @Test
    void aNewEpochStartsItsSequenceAnewAndFencesTheOldOne() {
        cluster.produce(leader, Batches.of(7, 0, 0, "a"));
        assertThat(cluster.produce(leader, Batches.of(7, 1, 1, "x")).error())
                .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertStored(cluster.produce(leader, Batches.of(7, 1, 0, "b")), 1);
        assertThat(cluster.produce(leader, Batches.of(7, 0, 1, "late")).error())
                .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void theNextLeaderKnowsWhatProducersHaveSent() {
        cluster.produce(leader, Batches.of(7, 0, 0, "a"));
        cluster.produce(leader, Batches.of(7, 0, 1, "b"));
        cluster.cutOff(leader);
        int next = cluster.awaitLeaderOtherThan(leader);
        assertStored(cluster.produce(next, Batches.of(7, 0, 1, "b")), 1);
        assertStored(cluster.produce(next, Batches.of(7, 0, 2, "c")), 2);
        assertThat(cluster.records(next)).containsExactly("0:a", "1:b", "2:c");
    }

    /** Its first batch got a retriable error before it reached the replica. */
    @Test
    void aBatchThatWasRefusedOnItsWayIsNotOvertaken() {
        cluster.replica(leader).writes().expectRetry(7, (short) 0, 0, 0);
        cluster.replica(leader).writes().expectRetry(8, (short) 0, 4, 4);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertSentBack(Batches.of(7, 0, 1, "b"));
            assertSentBack(Batches.of(8, 0, 5, "y"));
        }
        assertStored(cluster.produce(leader, Batches.of(7, 0, 0, "a")), 0);
        assertStored(cluster.produce(leader, Batches.of(8, 0, 4, "x")), 1);
    }
}
