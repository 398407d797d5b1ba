package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.request.TestClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a fetch returns, how much of it, and what it cannot be answered. */
class FetchTest extends FetchFixture {
    @Test
    void returnsWholeBatchesFromTheOneThatHoldsTheOffset() {
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.produce(leader, Batches.of("c"));
        FetchResponse.Partition answer = fetchNow(from(1));
        assertThat(records(answer)).containsExactly("0:a", "1:b", "2:c");
        assertThat(answer.highWatermark()).isEqualTo(3);
        assertThat(answer.lastStableOffset()).isEqualTo(3);
        assertThat(answer.logStartOffset()).isZero();
        assertThat(records(fetchNow(from(2)))).containsExactly("2:c");
    }

    @Test
    void neverReturnsWhatIsNotCommitted() {
        cluster.produce(leader, Batches.of("committed"));
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).holdDisk();
        }
        cluster.send(leader, Batches.of("not yet"));
        assertThat(records(fetchNow(from(0)))).containsExactly("0:committed");
        CompletableFuture<FetchResponse> waiting = fetch(request(topic(TOPIC, from(1))));
        assertThat(waiting).isNotDone();
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).releaseDisk();
        }
        client.run();
        assertThat(records(only(waiting))).containsExactly("1:not yet");
    }

    @Test
    void everyVersionCanBeAnswered() {
        cluster.produce(leader, Batches.of("a"));
        for (int version = 4; version <= LATEST; version++) {
            FetchRequest.Builder request = request(topic(TOPIC, from(0)));
            FetchResponse.Partition answer = only(client.ask(handler, version, request.build()));
            assertThat(records(answer)).as("version " + version).containsExactly("0:a");
        }
    }

    // ---- how much to return

    @Test
    void theFirstBatchIsReturnedHoweverLargeItIs() {
        cluster.produce(leader, Batches.of("x".repeat(1000)));
        cluster.produce(leader, Batches.of("y"));
        assertThat(records(fetchNow(from(0).partitionMaxBytes(10)))).hasSize(1);
        for (int maxBytes : new int[] {10, 0, -1}) {
            assertThat(records(only(fetch(request(topic(TOPIC, from(0))).maxBytes(maxBytes)))))
                    .hasSize(1);
        }
    }

    @Test
    void noMoreThanTheLimitIsReturnedOfOnePartitionAndOfAll() {
        cluster.createTopic("other", 1);
        for (int i = 0; i < 10; i++) {
            cluster.produce(leader, Batches.of("x".repeat(1000)));
            cluster.produce("other", leader, Batches.of("x".repeat(1000)));
        }
        assertThat(records(fetchNow(from(0).partitionMaxBytes(5000)))).hasSize(4);

        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(0).partitionMaxBytes(3500)), topic("other", from(0)))
                        .maxBytes(6000));
        assertThat(answer).isDone();
        List<FetchResponse.Topic> topics = answer.join().responses();
        assertThat(records(topics.get(0).partitions().get(0))).hasSize(3);
        assertThat(records(topics.get(1).partitions().get(0))).hasSize(2);
    }

    // ---- what cannot be answered

    @Test
    void offsetsBeforeTheStartAndAfterTheEndAreOutOfRange() {
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.deleteRecords(leader, 1);
        assertError(fetchNow(from(0)), ErrorCode.OFFSET_OUT_OF_RANGE);
        assertError(fetchNow(from(3)), ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(records(fetchNow(from(1)))).contains("1:b");
    }

    @Test
    void unknownTopicsAndPartitionsAreErrorsOfTheirOwn() {
        cluster.produce(leader, Batches.of("a"));
        FetchRequest.Topic unknown = topic("unknown", from(0));
        CompletableFuture<FetchResponse> byId = fetch(request(unknown, topic(TOPIC, from(0), from(0).partition(9))));
        assertThat(byId).isDone();
        assertError(byId.join().responses().get(0).partitions().get(0), ErrorCode.UNKNOWN_TOPIC_ID);
        List<FetchResponse.Partition> known = byId.join().responses().get(1).partitions();
        assertThat(records(known.get(0))).containsExactly("0:a");
        assertError(known.get(1), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        FetchRequest byName = request(unknown).build();
        assertError(only(client.ask(handler, 12, byName)), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(byId.join().responses().get(0).topicId()).isNotEqualTo(new UUID(0, 0));
    }

    @Test
    void aLeaderEpochOfThePastIsFencedAndToldTheLeader() {
        int term = cluster.replica(leader).term();
        cluster.cutOff(leader);
        int next = cluster.awaitLeaderOtherThan(leader);
        cluster.reconnect(leader);
        cluster.awaitEqualReplicas();
        FetchResponse fenced =
                fetch(request(topic(TOPIC, from(0).currentLeaderEpoch(term)))).join();
        FetchResponse.Partition answer = fenced.responses().get(0).partitions().get(0);
        assertError(answer, ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(answer.currentLeader().leaderId()).isEqualTo(next);
        assertThat(answer.currentLeader().leaderEpoch())
                .isEqualTo(cluster.replica(next).term());
        assertThat(fenced.nodeEndpoints()).hasSize(1);
        assertThat(fenced.nodeEndpoints().get(0).host()).isEqualTo("host-" + next);

        for (int version = 9; version < LATEST; version++) {
            FetchRequest old =
                    request(topic(TOPIC, from(0).currentLeaderEpoch(term))).build();
            assertError(only(client.ask(handler, version, old)), ErrorCode.FENCED_LEADER_EPOCH);
        }
    }

    @Test
    void aLeaderEpochOfTheFutureIsUnknown() {
        int term = cluster.replica(leader).term();
        assertError(fetchNow(from(0).currentLeaderEpoch(term + 1)), ErrorCode.UNKNOWN_LEADER_EPOCH);
        cluster.produce(leader, Batches.of("a"));
        assertThat(records(fetchNow(from(0).currentLeaderEpoch(term)))).containsExactly("0:a");
    }

    @Test
    void whoReadWhatIsNotInTheLogIsToldWhereToGoBackTo() {
        int first = cluster.replica(leader).term();
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.cutOff(leader);
        int next = cluster.awaitLeaderOtherThan(leader);
        cluster.produce(next, Batches.of("c", "d"));
        handler = handler(next);
        assertThat(records(fetchNow(from(2).lastFetchedEpoch(first)))).containsExactly("2:c", "3:d");
        FetchResponse.Partition answer = fetchNow(from(3).lastFetchedEpoch(first));
        assertThat(records(answer)).isEmpty();
        assertThat(answer.divergingEpoch())
                .isEqualTo(FetchResponse.EpochEndOffset.builder()
                        .epoch(first)
                        .endOffset(2)
                        .build());
        assertError(fetchNow(from(3).lastFetchedEpoch(first + 1000)), ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void replicasDoNotFetch() {
        FetchRequest request = request(topic(TOPIC, from(0))).replicaId(2).build();
        FetchResponse answer = client.ask(handler, 14, request).join();
        assertThat(answer.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }

    /** They would take the error for a passing one and stay, not look for another leader. */
    @Test
    void oldConsumersAreNotToldAnErrorTheyDoNotKnow() {
        cluster.failReplica(leader);
        FetchRequest request = request(topic(TOPIC, from(0))).build();
        assertError(only(client.ask(handler, 5, request)), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertError(only(client.ask(handler, 6, request)), ErrorCode.KAFKA_STORAGE_ERROR);
    }

    /** Futures and loops would swallow it, and nobody would ever be answered. */
    @Test
    void whatGoesWrongAfterAReadIsTheAnswer() {
        cluster.produce(leader, Batches.of("a"));
        TestClient consumer = new TestClient(cluster, new TestLoop());
        consumer.setFetchMemory(() -> {
            if (cluster.loop.inEventLoop()) {
                throw new IllegalStateException("failed by the test");
            }
            return MAX_BYTES;
        });
        assertThat(consumer.ask(handler, LATEST, request(topic(TOPIC, from(0))).build()))
                .isCompletedExceptionally();
    }
}
