package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ProduceRoundsTest {
    private static final String LARGE = "x".repeat(30_000);
    private static final String SMALL = "x";

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestClient client = new TestClient(cluster);
    private final TestClient other = new TestClient(cluster);
    private Processors processors = Processors.SCARCE;
    private int leader;
    private ProduceRounds rounds;

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
        rounds = new ProduceRounds(
                new ProduceHandler(TestClient.partitions(cluster, leader), null, cluster.loop), () -> processors);
    }

    private static ProduceRequest.Builder request(String value) {
        ProduceRequest.Partition partition = new ProduceRequest.Partition(0, Batches.of(value));
        return ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(1000)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(TOPIC)
                        .topicId(TestCluster.topicId(TOPIC))
                        .partitionData(List.of(partition))
                        .build()));
    }

    private CompletableFuture<ProduceResponse> produce(TestClient from, String value) {
        return from.ask(rounds, 13, request(value).build());
    }

    private static ProduceResponse.Partition only(CompletableFuture<ProduceResponse> answer) {
        assertThat(answer).isDone();
        return answer.join().responses().get(0).partitionResponses().get(0);
    }

    private long appended() {
        return cluster.replica(leader).logEndOffset();
    }

    @Test
    void whileProcessorsAreFreeNothingWaits() {
        processors = Processors.FREE;
        assertThat(produce(client, LARGE)).isDone();
    }

    @Test
    void largeRequestsGoOnTogetherAMomentAfterTheFirst() {
        CompletableFuture<ProduceResponse> first = produce(client, LARGE);
        cluster.loop.advance(4);
        CompletableFuture<ProduceResponse> second = produce(other, LARGE);
        assertThat(appended()).isZero();
        cluster.loop.advance(1);
        assertThat(only(first).baseOffset()).isZero();
        assertThat(only(second).baseOffset()).isEqualTo(1);
    }

    @Test
    void theNextRoundWaitsUntilTheOneBeforeIsAnsweredAndAMomentLonger() {
        cluster.broker(leader).holdDisk();
        cluster.broker(leader % 3 + 1).holdDisk();
        CompletableFuture<ProduceResponse> first = produce(client, LARGE);
        cluster.loop.advance(5);
        CompletableFuture<ProduceResponse> second = produce(client, LARGE);
        cluster.loop.advance(30);
        assertThat(appended()).isEqualTo(1);
        cluster.letCommit();
        assertThat(first).isDone();
        cluster.loop.advance(4);
        assertThat(appended()).isEqualTo(1);
        cluster.loop.advance(1);
        assertThat(second).isDone();
    }

    @Test
    void theNextRoundBeginsAsSoonAsProducersHaveSentAsMuchAgain() {
        produce(client, LARGE);
        produce(other, LARGE);
        cluster.loop.advance(5);
        assertThat(appended()).isEqualTo(2);
        produce(client, LARGE);
        assertThat(appended()).isEqualTo(2);
        produce(client, LARGE);
        assertThat(appended()).isEqualTo(4);
    }

    @Test
    void aSmallRoundDoesNotMakeThoseAfterItSmall() {
        produce(client, LARGE);
        produce(client, LARGE);
        produce(other, LARGE);
        cluster.loop.advance(5);
        produce(client, LARGE);
        cluster.loop.advance(5);
        assertThat(appended()).isEqualTo(4);
        produce(client, LARGE);
        assertThat(appended()).as("there were three at once lately").isEqualTo(4);
        produce(client, LARGE);
        assertThat(appended()).isEqualTo(6);
    }

    /** Has a round with a request of each of these, and returns for how many milliseconds the next one waits for a second request. */
    private int gatheringAfter(TestClient... senders) {
        for (TestClient sender : senders) {
            produce(sender, LARGE);
        }
        cluster.loop.advance(5);
        CompletableFuture<ProduceResponse> next = produce(client, LARGE);
        int waitedMs = 0;
        for (; !next.isDone() && waitedMs < 100; waitedMs++) {
            cluster.loop.advance(1);
        }
        return waitedMs;
    }

    @Test
    void whereProcessorsAreExhaustedAProducerHasLongerToFillItsWindow() {
        processors = Processors.EXHAUSTED;
        assertThat(gatheringAfter(client, client, client, client, client)).isEqualTo(25);
    }

    @Test
    void whereProcessorsAreLeftItHasAMoment() {
        assertThat(gatheringAfter(client, client, client, client, client)).isEqualTo(5);
    }

    @Test
    void producersThatWaitForEachAnswerDoNotWaitLongForEachOther() {
        processors = Processors.EXHAUSTED;
        assertThat(gatheringAfter(client, other)).isEqualTo(5);
    }

    @Test
    void aProducerThatFillsItsWindowDoesNotWaitLongForAnother() {
        processors = Processors.EXHAUSTED;
        assertThat(gatheringAfter(client, client, client, client, client, other))
                .isEqualTo(5);
    }

    @Test
    void whatCameDuringARoundIsNotAllThatItsProducersSend() {
        cluster.broker(leader).holdDisk();
        cluster.broker(leader % 3 + 1).holdDisk();
        produce(client, LARGE);
        cluster.loop.advance(5);
        produce(other, LARGE);
        cluster.letCommit();
        assertThat(appended()).isEqualTo(1);
        produce(client, LARGE);
        assertThat(appended()).isEqualTo(3);
    }

    @Test
    void aRoundThatIsNotAnsweredDoesNotHoldTheNextForLong() {
        cluster.broker(leader).holdDisk();
        cluster.broker(leader % 3 + 1).holdDisk();
        CompletableFuture<ProduceResponse> first =
                client.ask(rounds, 13, request(LARGE).timeoutMs(60).build());
        cluster.loop.advance(5);
        produce(client, LARGE);
        cluster.loop.advance(50);
        assertThat(appended()).isEqualTo(2);
        cluster.await(first::isDone);
        produce(client, LARGE);
        cluster.loop.advance(20);
        assertThat(appended())
                .as("an answer of the first round does not end the second")
                .isEqualTo(2);
        cluster.letCommit();
        cluster.loop.advance(5);
        assertThat(appended()).isEqualTo(3);
    }

    @Test
    void smallRequestsWaitOnlyBehindALargeOneOfTheirConnection() {
        CompletableFuture<ProduceResponse> large = produce(client, LARGE);
        CompletableFuture<ProduceResponse> behind = produce(client, SMALL);
        assertThat(only(produce(other, SMALL)).baseOffset()).isZero();
        cluster.loop.advance(5);
        assertThat(only(large).baseOffset()).isEqualTo(1);
        assertThat(only(behind).baseOffset()).isEqualTo(2);
        assertThat(produce(client, SMALL)).isDone();
    }

    @Test
    void whatIsRefusedInARoundIsAnsweredAndTheRestGoesOn() {
        CompletableFuture<ProduceResponse> refused =
                client.ask(rounds, 13, request(LARGE).acks((short) 2).build());
        CompletableFuture<ProduceResponse> accepted = produce(client, LARGE);
        cluster.loop.advance(5);
        assertThat(ErrorCode.of(only(refused).errorCode())).isEqualTo(ErrorCode.INVALID_REQUIRED_ACKS);
        assertThat(ErrorCode.of(only(accepted).errorCode())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void whereMemoryRunsOutInARoundAllOfItIsAnswered() {
        Clock outOfMemory = new Clock() {
            @Override
            public long millis() {
                throw new OutOfMemoryError("none left");
            }

            @Override
            public long nanoTime() {
                return millis();
            }
        };
        rounds = new ProduceRounds(
                new ProduceHandler(TestClient.partitions(cluster, leader), null, outOfMemory), () -> processors);
        CompletableFuture<ProduceResponse> first = produce(client, LARGE);
        CompletableFuture<ProduceResponse> second = produce(other, LARGE);
        cluster.loop.advance(5);
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
    }
}
