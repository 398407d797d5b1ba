package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.request.TestClient;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How long a fetch waits for records, and what ends the wait. */
class WaitingFetchTest extends FetchFixture {
    /** Limits responses once fetches hold so many bytes. */
    private static final class ScarceMemory implements FetchMemory {
        private final int shortFromBytes;
        private final int limitBytes;
        int heldBytes;

        ScarceMemory(int shortFromBytes, int limitBytes) {
            this.shortFromBytes = shortFromBytes;
            this.limitBytes = limitBytes;
        }

        @Override
        public int getAsInt() {
            return heldBytes < shortFromBytes ? Integer.MAX_VALUE : limitBytes;
        }

        @Override
        public void hold(int bytes) {
            heldBytes += bytes;
        }
    }

    @Test
    void waitsForARecordAndReturnsItWhenItIsCommitted() {
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(0))));
        cluster.loop.advance(400);
        assertThat(answer).isNotDone();
        cluster.produce(leader, Batches.of("a"));
        assertThat(records(only(answer))).containsExactly("0:a");
    }

    @Test
    void aFetchThatWaitsAtAnEmptyBatchGetsOnlyTheNextRecords() {
        produceEmptyBatch();
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(0))));
        cluster.produce(leader, Batches.of("a"));
        ByteBuf sent = only(answer).records();
        assertThat(new RecordBatch().wrap(sent, sent.readerIndex()).baseOffset())
                .isEqualTo(5);
    }

    private void produceEmptyBatch() {
        ByteBuf empty = Unpooled.buffer();
        EmptyBatch.write(empty, 0, 5, 0);
        cluster.produce(leader, empty);
    }

    @Test
    void aLoneEmptyBatchIsSentWhenTimeIsUp() {
        produceEmptyBatch();
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(0))));
        cluster.loop.advance(499);
        assertThat(answer).isNotDone();
        cluster.loop.advance(1);
        ByteBuf sent = only(answer).records();
        assertThat(new RecordBatch().wrap(sent, sent.readerIndex()).nextOffset())
                .isEqualTo(5);
    }

    @Test
    void returnsWithNothingWhenTimeIsUp() {
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(0))));
        cluster.loop.advance(499);
        assertThat(answer).isNotDone();
        cluster.loop.advance(1);
        assertThat(records(only(answer))).isEmpty();
    }

    @Test
    void doesNotWaitForDaysHoweverLongTheConsumerWould() {
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(0))).maxWaitMs(Integer.MAX_VALUE));
        cluster.loop.advance(60_000);
        assertThat(records(only(answer))).isEmpty();
    }

    @Test
    void doesNotWaitWhenNotAllowedTo() {
        assertThat(records(only(fetch(request(topic(TOPIC, from(0))).maxWaitMs(0)))))
                .isEmpty();
        assertThat(records(only(fetch(request(topic(TOPIC, from(0))).minBytes(0)))))
                .isEmpty();
    }

    @Test
    void waitsForAsManyBytesAsAskedForOverAllPartitions() {
        cluster.createTopic("other", 1);
        cluster.produce(leader, Batches.of("a"));
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic("other", from(0)), topic(TOPIC, from(0))).minBytes(2 * ONE_BATCH));
        assertThat(answer).isNotDone();
        cluster.produce(leader, Batches.of("b"));
        assertThat(answer).isNotDone();
        cluster.produce(leader, Batches.of("x".repeat(ONE_BATCH)));
        assertThat(answer).isDone();
        List<FetchResponse.Topic> topics = answer.join().responses();
        assertThat(records(topics.get(0).partitions().get(0))).isEmpty();
        assertThat(records(topics.get(1).partitions().get(0))).hasSize(3);
    }

    @Test
    void doesNotWaitForWhatALimitKeepsOut() {
        for (int i = 0; i < 3; i++) {
            cluster.produce(leader, Batches.of("x".repeat(ONE_BATCH)));
        }
        int limit = 3 * ONE_BATCH; // not a sum of whole batches
        FetchRequest.Partition.Builder partition = from(0).partitionMaxBytes(limit);
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, partition)).minBytes(limit));
        assertThat(records(only(answer))).hasSize(1);
    }

    @Test
    void aFetchThatStartsBeforeTheCachedRecordsGetsThemToo() {
        for (int i = 0; i < 8; i++) {
            cluster.produce(leader, Batches.of("x".repeat(100_000)));
        }
        assertThat(records(only(fetch(request(topic(TOPIC, from(0))).minBytes(800_000)))))
                .hasSize(8);
    }

    @Test
    void whatIsThereWhenTimeIsUpIsReturnedThoughItIsTooLittle() {
        cluster.produce(leader, Batches.of("a"));
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(0))).minBytes(MAX_BYTES));
        assertThat(answer).isNotDone();
        cluster.loop.advance(500);
        assertThat(records(only(answer))).containsExactly("0:a");
    }

    @Test
    void keepsNoRecordsWhileItWaitsForMore() {
        cluster.produce(leader, Batches.of("x".repeat(10_000)));
        cluster.stopAll();
        cluster.startAll(); // They are in files only.
        handler = handler(cluster.awaitLeader());
        assertThat(records(fetchNow(from(0)))).hasSize(1);
        long before = NoLeaks.inUse();
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(0))).minBytes(MAX_BYTES));
        assertThat(answer).isNotDone();
        assertThat(NoLeaks.inUse()).isLessThan(before + 10_000);
        cluster.loop.advance(500);
        assertThat(records(only(answer))).hasSize(1);
    }

    /** All of them have read their records before the first of them responds. */
    @Test
    void fetchesThatWakeTogetherShrinkOnceTheMemoryForResponsesIsUsedUp() {
        TestClient consumers = new TestClient(cluster, new TestLoop());
        consumers.setFetchMemory(new ScarceMemory(3_000, 1_500));
        FetchRequest request =
                request(topic(TOPIC, from(0))).minBytes(3_000).maxWaitMs(60_000).build();
        List<CompletableFuture<FetchResponse>> answers = Stream.generate(() -> consumers.ask(handler, LATEST, request))
                .limit(4)
                .toList();
        for (int i = 0; i < 3; i++) {
            cluster.produce(leader, Batches.of("x".repeat(1_000)));
        }
        consumers.run();
        assertThat(answers).map(answer -> records(only(answer)).size()).containsExactly(3, 1, 1, 1);
    }

    @Test
    void aFetchCountsItsRecordsAsItReadsAndStopsWhenMemoryIsShort() {
        List<String> names = List.of("first", "second", "third");
        for (String name : names) {
            cluster.createTopic(name, 1);
            cluster.produce(name, leader, Batches.of("x".repeat(1_000)));
        }
        ScarceMemory memory = new ScarceMemory(2_000, 1);
        TestClient consumer = new TestClient(cluster, new TestLoop());
        consumer.setFetchMemory(memory);

        FetchRequest waits = request(topic("first", from(0)))
                .minBytes(5_000)
                .maxWaitMs(60_000)
                .build();
        CompletableFuture<FetchResponse> waiting = consumer.ask(handler, LATEST, waits);
        assertThat(waiting).isNotDone();
        assertThat(memory.heldBytes).as("a waiting fetch holds nothing").isZero();

        FetchRequest all = request(
                        names.stream().map(name -> topic(name, from(0))).toArray(FetchRequest.Topic[]::new))
                .build();
        assertThat(consumer.ask(handler, LATEST, all).join().responses())
                .map(topic -> records(topic.partitions().get(0)).size())
                .containsExactly(1, 1, 0);
        cluster.produce("first", leader, Batches.of("x".repeat(5_000)));
        consumer.run();
        assertThat(waiting).isDone();
    }

    @Test
    void aCommitWhileAnotherPartitionIsReadIsNotMissed() {
        TestLoop connection = new TestLoop();
        TestClient elsewhere = new TestClient(cluster, connection);
        cluster.createTopic("busy", 1);
        int busyLeader = cluster.awaitLeader();
        cluster.produce("busy", busyLeader, Batches.of("a"));

        // The empty partition is looked at first; reading the other one takes a turn of its loop.
        FetchRequest request = request(topic(TOPIC, from(0)), topic("busy", from(0)))
                .minBytes(ONE_BATCH + 20)
                .build();
        CompletableFuture<FetchResponse> answer = elsewhere.start(handler, LATEST, request);
        connection.run();
        cluster.produce(leader, Batches.of("news"));
        elsewhere.run();
        assertThat(answer).isDone();
    }

    @Test
    void waitsOnForAllPartitionsWhenWhatHasComeIsTooLittle() {
        cluster.createTopic("two", 2);
        CompletableFuture<FetchResponse> answer = fetch(request(topic("two", from(0), from(0).partition(1)))
                .minBytes(400)
                .maxWaitMs(60_000));
        for (int partition : new int[] {0, 0, 1}) {
            cluster.produceTo("two", partition, leader, Batches.of("x".repeat(50)));
            client.run();
            assertThat(answer).isNotDone();
        }
        cluster.produceTo("two", 1, leader, Batches.of("x"));
        client.run();
        assertThat(answer.join().responses().get(0).partitions())
                .extracting(partition -> records(partition).size())
                .containsExactly(2, 2);
    }

    @Test
    void isWokenOnceThoughBothPartitionsHaveNewsAtOnce() {
        cluster.createTopic("two", 2);
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic("two", from(0), from(0).partition(1))).maxWaitMs(60_000));
        for (int broker = 1; broker <= 3; broker++) {
            cluster.broker(broker).holdDisk();
        }
        for (int partition = 0; partition < 2; partition++) {
            PartitionId id = new PartitionId(TestCluster.topicId("two"), partition);
            ByteBuf batch = Batches.of("a");
            cluster.loop.execute(() -> cluster.broker(leader)
                    .replicas()
                    .get(id)
                    .writes()
                    .produce(batch, Acks.MAJORITY, Long.MAX_VALUE / 2, result -> {}));
        }
        client.run();
        assertThat(answer).isNotDone();
        cluster.letCommit();
        client.run();
        assertThat(answer.join().responses().get(0).partitions())
                .extracting(partition -> records(partition).size())
                .containsExactly(1, 1);
    }

    @Test
    void aReplicaThatFailsEndsTheWait() {
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(0))).maxWaitMs(60_000));
        assertThat(answer).isNotDone();
        cluster.failReplica(leader);
        assertError(only(answer), ErrorCode.KAFKA_STORAGE_ERROR);
        assertError(fetchNow(from(0)), ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aDeletedTopicEndsTheWait() {
        cluster.createTopic("brief", 1);
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic("brief", from(0))).maxWaitMs(60_000));
        assertThat(answer).isNotDone();
        cluster.deleteTopic("brief");
        client.run();
        assertThat(answer).isDone();
        assertThat(only(answer).errorCode()).isNotZero();
    }
}
