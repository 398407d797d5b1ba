package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.broker.request.TestClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeProducersResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FetchResponse.AbortedTransaction;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What Fetch, ListOffsets and DescribeProducers report of a partition with transactions. */
class ReadCommittedTest extends FetchFixture {
    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;
    private static final TransactionMarker ABORT_7 = new TransactionMarker(7, (short) 0, false, 3);

    private final TestTransactions transactions = new TestTransactions(cluster);

    private CompletableFuture<FetchResponse> fetchCommitted(FetchRequest.Partition.Builder partition) {
        return fetch(
                request(topic(TOPIC, partition)).isolationLevel(READ_COMMITTED).maxWaitMs(60_000));
    }

    @Test
    void aFetchStopsAtAnOpenTransactionAndWakesWhenItsMarkerIsCommitted() {
        cluster.produce(leader, Batches.of("before"));
        transactions.write(7, 0, 0, "aborted");
        FetchResponse.Partition first = only(fetchCommitted(from(0)));
        assertThat(records(first)).containsExactly("0:before");
        assertThat(first.lastStableOffset()).isEqualTo(1);
        assertThat(first.highWatermark()).isEqualTo(2);
        assertThat(records(fetchNow(from(1)))).containsExactly("1:aborted");

        CompletableFuture<FetchResponse> waiting = fetchCommitted(from(1));
        cluster.produce(leader, Batches.of("after"));
        cluster.brokersRunning(true).forEach(broker -> cluster.broker(broker).holdDisk());
        CompletableFuture<ProduceResult> marker = transactions.send(ABORT_7, 1);
        assertThat(waiting).as("the marker is appended, not committed").isNotDone();
        assertThat(cluster.replica(leader).lastStableOffset()).isEqualTo(1);

        cluster.letCommit();
        cluster.await(marker::isDone);
        assertThat(records(only(waiting))).hasSize(3).startsWith("1:aborted", "2:after");
        assertThat(only(waiting).abortedTransactions()).containsExactly(new AbortedTransaction(7, 1));
        assertThat(only(waiting).lastStableOffset()).isEqualTo(4);
        assertThat(fetchNow(from(1)).abortedTransactions()).isNull();
    }

    @Test
    void aFetchListsOnlyTheAbortedTransactionsThatOverlapIt() {
        transactions.write(7, 0, 0, "first");
        transactions.write(8, 0, 0, "second");
        transactions.end(new TransactionMarker(8, (short) 0, false, 3), 1);
        transactions.end(ABORT_7, 1);
        cluster.produce(leader, Batches.of("plain"));
        AbortedTransaction first = new AbortedTransaction(7, 0);
        assertThat(only(fetchCommitted(from(0))).abortedTransactions())
                .containsExactly(first, new AbortedTransaction(8, 1));
        assertThat(only(fetchCommitted(from(0).partitionMaxBytes(1))).abortedTransactions())
                .containsExactly(first);
        assertThat(only(fetchCommitted(from(3))).abortedTransactions()).containsExactly(first);
        assertThat(only(fetchCommitted(from(4))).abortedTransactions()).isEmpty();
    }

    @Test
    void aFollowerGoesByItsOwnCommitPoint() {
        transactions.write(7, 0, 0, "aborted");
        cluster.awaitEqualReplicas();
        cluster.loseMessages(follower, true);
        transactions.end(ABORT_7, 1);
        handler = handler(follower);
        CompletableFuture<FetchResponse> waiting = fetchCommitted(from(0));
        assertThat(waiting).isNotDone();

        cluster.loseMessages(follower, false);
        cluster.await(waiting::isDone);
        assertThat(only(waiting).abortedTransactions()).containsExactly(new AbortedTransaction(7, 0));
    }

    @Test
    void aNewLeaderKnowsTheTransactionsAfterAPowerLoss() {
        transactions.write(7, 0, 0, "aborted");
        transactions.end(ABORT_7, 1);
        transactions.write(8, 0, 0, "open");
        cluster.losePower();
        cluster.startAll();
        handler = handler(cluster.awaitLeader());
        FetchResponse.Partition answer = only(fetchCommitted(from(0)));
        assertThat(answer.lastStableOffset()).isEqualTo(2);
        assertThat(answer.abortedTransactions()).containsExactly(new AbortedTransaction(7, 0));
    }

    @Test
    void aFetchThatWaitsForManyBytesWakesWhenOneOfTwoTransactionsFromBeforeARestartEnds() {
        transactions.write(7, 0, 0, "x".repeat(10_000));
        transactions.write(8, 0, 0, "open");
        cluster.awaitEqualReplicas();
        cluster.stopAll();
        cluster.startAll();
        handler = handler(cluster.awaitLeader());
        CompletableFuture<FetchResponse> waiting = fetch(request(topic(TOPIC, from(0)))
                .isolationLevel(READ_COMMITTED)
                .minBytes(5_000)
                .maxWaitMs(60_000));
        assertThat(waiting).isNotDone();
        transactions.end(new TransactionMarker(7, (short) 0, true, 3), 1);
        assertThat(records(only(waiting))).hasSize(1);
    }

    @Test
    void listOffsetsEndsAtTheLastStableOffset() {
        cluster.produce(leader, Batches.at(1, "before"));
        transactions.write(7, 0, 0, "open");
        assertThat(listOffset(-1, READ_COMMITTED).offset()).isEqualTo(1);
        assertThat(listOffset(-1, READ_UNCOMMITTED).offset()).isEqualTo(2);
        assertThat(listOffset(Batches.TIMESTAMP, READ_COMMITTED).offset()).isEqualTo(-1);
        assertThat(listOffset(Batches.TIMESTAMP, READ_UNCOMMITTED).offset()).isEqualTo(1);
    }

    @Test
    void anUnknownIsolationLevelIsRefused() {
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(0))).isolationLevel((byte) 2));
        assertThat(answer.join().errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }

    private ListOffsetsResponse.Partition listOffset(long timestamp, byte isolationLevel) {
        ListOffsetsRequest.Partition partition =
                ListOffsetsRequest.Partition.builder().timestamp(timestamp).build();
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .isolationLevel(isolationLevel)
                .topics(List.of(new ListOffsetsRequest.Topic(TOPIC, List.of(partition))))
                .build();
        CompletableFuture<ListOffsetsResponse> answer =
                client.ask(new ListOffsetsHandler(TestClient.partitions(cluster, leader)), 11, request);
        cluster.await(answer::isDone);
        return answer.join().topics().get(0).partitions().get(0);
    }

    @Test
    void describeProducersShowsTheOpenTransaction() {
        transactions.end(ABORT_7, 1);
        transactions.write(7, 0, 0, "open");
        DescribeProducersRequest request = DescribeProducersRequest.builder()
                .topics(List.of(new DescribeProducersRequest.Topic(TOPIC, List.of(0))))
                .build();
        DescribeProducersResponse response = client.ask(
                        new DescribeProducersHandler(TestClient.partitions(cluster, leader)), 0, request)
                .join();
        DescribeProducersResponse.Producer producer =
                response.topics().get(0).partitions().get(0).activeProducers().get(0);
        assertThat(producer.currentTxnStartOffset()).isEqualTo(1);
        assertThat(producer.coordinatorEpoch()).isEqualTo(3);
    }
}
