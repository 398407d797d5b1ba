package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.read.TestStore;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestTiering;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.broker.request.TestClient;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FetchResponse.AbortedTransaction;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Fetch and ListOffsets below the local start. */
class TieredFetchTest extends FetchFixture {
    private static final int RECORDS = 10;

    private TestTiering tiering;
    private TestStore store;

    @BeforeEach
    void addStore() {
        tiering = new TestTiering(cluster);
        store = tiering.store;
        findLeader();
    }

    /** Offset i has value i and timestamp 10,000 + 100 i, except that offset 4 has the largest. */
    private void writeHistory() throws IOException {
        for (int i = 0; i < RECORDS; i++) {
            cluster.produce(leader, Batches.at(i == 4 ? 20_000 : 10_000 + 100 * i, String.valueOf(i)));
        }
        tiering.tier();
    }

    private FetchResponse.Partition await(FetchRequest.Builder request) {
        CompletableFuture<FetchResponse> answer = fetch(request);
        cluster.await(answer::isDone);
        return only(answer);
    }

    private FetchResponse.Partition read(FetchRequest.Partition.Builder partition) {
        return await(request(topic(TOPIC, partition)));
    }

    @Test
    void everyReplicaServesTheWholeLog() throws IOException {
        writeHistory();
        for (int broker : List.of(leader, follower)) {
            handler = handler(broker);
            List<String> seen = new ArrayList<>();
            while (seen.size() <= RECORDS) {
                FetchResponse.Partition answer = read(from(seen.size()));
                assertThat(answer.logStartOffset()).isZero();
                assertThat(records(answer)).isNotEmpty();
                seen.addAll(records(answer));
            }
            assertThat(seen.subList(0, RECORDS))
                    .isEqualTo(IntStream.range(0, RECORDS)
                            .mapToObj(i -> i + ":" + i)
                            .toList());
            assertThat(seen.get(RECORDS)).startsWith("10:xxx");
        }
        assertThat(records(read(from(4).partitionMaxBytes(1)))).containsExactly("4:4");
    }

    @Test
    void abortedTransactionsComeFromTheObjectEvenIfTheyStartOrEndInAnother() throws IOException {
        TestTransactions transactions = new TestTransactions(cluster);
        for (int sequence = 0; sequence < 8; sequence++) {
            transactions.write(7, 0, sequence, "aborted");
        }
        transactions.end(new TransactionMarker(7, (short) 0, false, 3), 1);
        transactions.write(7, 0, 8, "committed");
        transactions.end(new TransactionMarker(7, (short) 0, true, 3), 1);
        tiering.tier();
        assertThat(cluster.replica(leader).log().abortedTransactions(0, 11).between(0, 11))
                .isEmpty();

        for (int offset = 0; offset <= 8; offset++) {
            assertThat(abortedAt(from(offset).partitionMaxBytes(1))).containsExactly(new AbortedTransaction(7, 0));
        }
        assertThat(abortedAt(from(0))).as("once for all objects").hasSize(1);
        assertThat(abortedAt(from(9))).as("it would hide the next transaction").isEmpty();
    }

    private List<AbortedTransaction> abortedAt(FetchRequest.Partition.Builder partition) {
        FetchResponse.Partition answer = await(request(topic(TOPIC, partition)).isolationLevel((byte) 1));
        assertThat(answer.records().isReadable()).isTrue();
        return answer.abortedTransactions();
    }

    @Test
    void anOutageIsARetriableErrorAndCostsFewRequests() throws IOException {
        writeHistory();
        store.away = true;
        CompletableFuture<FetchResponse> first = fetch(request(topic(TOPIC, from(0))));
        assertThat(first).as("it waits, or the consumer would spin").isNotDone();
        cluster.await(first::isDone);
        assertError(only(first), ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(store.gets).isOne();
        assertThat(records(read(from(RECORDS)))).hasSize(1);
        assertThat(listOffset(10_000).errorCode()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
        assertThat(listOffset(30_000).errorCode()).isZero();

        store.away = false;
        cluster.loop.advance(1_000);
        assertThat(records(read(from(0)))).startsWith("0:0");
    }

    @Test
    void aFollowerWithoutTheStoreSendsAConsumerWithARackToTheLeader() throws IOException {
        writeHistory();
        store.away = true;
        FetchRequest.Builder request = request(topic(TOPIC, from(0))).rackId("rack-" + follower);
        handler = handler(follower);
        FetchResponse.Partition answer = await(request);
        assertThat(records(answer)).isEmpty();
        assertThat(answer.preferredReadReplica()).isEqualTo(leader);

        store.away = false;
        handler = handler(leader);
        assertThat(await(request).preferredReadReplica()).isEqualTo(follower);
        assertThat(await(request).preferredReadReplica()).isEqualTo(follower);
        assertThat(records(await(request))).startsWith("0:0");
    }

    @Test
    void aStoreThatHangsHoldsUpNoOtherPartitionAndEndsInAnError() throws IOException {
        writeHistory();
        cluster.createTopic("other", 1);
        List.of(1, 2, 3).forEach(broker -> cluster.produce("other", broker, Batches.of("recent")));
        cluster.loop.advance(1_000);
        store.hang(true);
        CompletableFuture<FetchResponse> both = fetch(request(topic(TOPIC, from(0)), topic("other", from(0))));
        assertThat(both).isDone();
        assertThat(both.join().responses())
                .map(topic -> records(topic.partitions().get(0)))
                .containsExactly(List.of(), List.of("0:recent"));

        assertThat(records(read(from(0)))).isEmpty();
        cluster.loop.advance(10_000);
        assertError(read(from(0)), ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aFlippedBitIsNeverServed() throws IOException {
        writeHistory();
        RemoteObject object = cluster.replica(leader).log().manifest().objects().get(0);
        // In the index, and in a base offset, which a batch's own CRC does not cover.
        for (long position : List.of(object.size() - 20, 7L)) {
            store.flip(object, position);
            assertError(read(from(0)), ErrorCode.KAFKA_STORAGE_ERROR);
            store.flip(object, position);
            cluster.loop.advance(1_000);
        }
        assertThat(records(read(from(0)))).startsWith("0:0");
    }

    @Test
    void onlyTheLogStartMakesAnOffsetOutOfRange() throws IOException {
        writeHistory();
        store.delete(List.of(
                cluster.replica(leader).log().manifest().objects().get(0).key()));
        assertError(read(from(0)), ErrorCode.KAFKA_STORAGE_ERROR);

        cluster.deleteRecords(leader, 5);
        assertError(read(from(4)), ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(records(read(from(5)))).startsWith("5:5");
    }

    @Test
    void listOffsetsFindsTieredRecordsByTimeButNoDeletedOnes() throws IOException {
        writeHistory();
        assertThat(listOffset(10_150).offset()).isEqualTo(2);
        assertThat(store.gets).as("an index and a block").isEqualTo(2);
        assertThat(listOffset(0).offset()).isZero();
        assertThat(listOffset(10_650).offset()).isEqualTo(4);
        assertThat(listOffset(-3).offset()).isEqualTo(4);

        cluster.deleteRecords(leader, 5);
        assertThat(listOffset(0).offset()).isEqualTo(5);
        assertThat(listOffset(10_650).offset()).isEqualTo(7);
        assertThat(listOffset(-3).offset()).isEqualTo(9);

        cluster.produce(leader, Batches.at(30_000, "local"));
        assertThat(listOffset(25_000).offset()).isEqualTo(11);
        assertThat(listOffset(-3).offset()).isEqualTo(11);
    }

    @Test
    void listOffsetsTellsTheTwoStartsAndTheTieredEndWithTheirEpochs() throws IOException {
        int oldTerm = cluster.replica(leader).term();
        cluster.produce(leader, Batches.of("first"));
        cluster.transfer(leader, follower);
        findLeader();
        int term = cluster.replica(leader).term();
        writeHistory();

        assertThat(List.of(-2L, -4L, -5L, -6L))
                .map(this::listOffset)
                .map(answer -> answer.offset() + "@" + answer.leaderEpoch())
                .containsExactly("0@" + oldTerm, "11@" + term, "10@" + term, "11@" + term);
        assertThat(store.gets).isZero();
    }

    @Test
    void aReaderInsideTheBrokerWaitsForTheDownload() throws IOException {
        writeHistory();
        CompletableFuture<ByteBuf> read = cluster.replica(leader).readCommitted(3, 1);
        cluster.await(read::isDone);
        assertThat(Batches.records(read.join())).containsExactly("3:3");
        read.join().release();
    }

    private ListOffsetsResponse.Partition listOffset(long timestamp) {
        ListOffsetsRequest.Partition partition =
                ListOffsetsRequest.Partition.builder().timestamp(timestamp).build();
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .topics(List.of(new ListOffsetsRequest.Topic(TOPIC, List.of(partition))))
                .build();
        CompletableFuture<ListOffsetsResponse> answer =
                client.ask(new ListOffsetsHandler(TestClient.partitions(cluster, leader)), 11, request);
        cluster.await(answer::isDone);
        return answer.join().topics().get(0).partitions().get(0);
    }
}
