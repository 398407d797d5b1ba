package io.flotilla.cli.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeProducersResponse;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.DescribeTransactionsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * {@code flotilla transaction}. In orders-0, the transaction of "billing" (producer 7) is open from offset 40. That of producer 8
 * hangs from offset 30: its id "audit" has no open transaction.
 */
class TransactionCommandTest extends CommandFixture {
    private FakeKafka kafka;

    @BeforeEach
    void start() throws IOException {
        kafka = new FakeKafka().topic("orders", 1);
        HostPort address = HostPort.parse(kafka.bootstrap());
        kafka.on(
                ApiKey.FIND_COORDINATOR,
                FindCoordinatorRequest.class,
                request -> FindCoordinatorResponse.builder()
                        .coordinators(List.of(new FindCoordinatorResponse.Coordinator(
                                "", 1, address.host(), address.port(), (short) 0, null)))
                        .build());
        kafka.on(
                ApiKey.LIST_TRANSACTIONS,
                ListTransactionsRequest.class,
                request -> ListTransactionsResponse.builder()
                        .transactionStates(Stream.of(
                                        new ListTransactionsResponse.Transaction("billing", 7, "Ongoing"),
                                        new ListTransactionsResponse.Transaction("audit", 8, "CompleteCommit"))
                                .filter(one -> matches(request.stateFilters(), one.transactionState())
                                        && matches(request.producerIdFilters(), one.producerId()))
                                .toList())
                        .build());
        kafka.on(
                ApiKey.DESCRIBE_TRANSACTIONS,
                DescribeTransactionsRequest.class,
                request -> new DescribeTransactionsResponse(
                        0, List.of(described(request.transactionalIds().get(0)))));
        kafka.on(ApiKey.DESCRIBE_PRODUCERS, DescribeProducersRequest.class, request -> producers());
        kafka.on(
                ApiKey.INIT_PRODUCER_ID,
                InitProducerIdRequest.class,
                request -> InitProducerIdResponse.builder()
                        .errorCode(
                                kafka.requests(InitProducerIdRequest.class).size() == 1
                                        ? ErrorCode.CONCURRENT_TRANSACTIONS.code()
                                        : ErrorCode.NONE.code())
                        .build());
        kafka.on(
                ApiKey.WRITE_TXN_MARKERS,
                WriteTxnMarkersRequest.class,
                request -> new WriteTxnMarkersResponse(List.of(new WriteTxnMarkersResponse.Marker(
                        8,
                        List.of(new WriteTxnMarkersResponse.Topic(
                                "orders", List.of(new WriteTxnMarkersResponse.Partition(0, (short) 0))))))));
    }

    @AfterEach
    void stop() throws IOException {
        kafka.close();
    }

    @Test
    void listsIds() {
        assertThat(transaction("list")).isZero();
        assertThat(out()).isEqualTo("""
                TRANSACTIONAL-ID  STATE           PRODUCER-ID  COORDINATOR
                audit             CompleteCommit  8            1
                billing           Ongoing         7            1
                """);
    }

    @Test
    void listsIdsInAStateAsJson() {
        assertThat(transaction("list", "--state", "ongoing", "--json")).isZero();
        assertThat(out()).isEqualToIgnoringWhitespace("""
                [{"transactionalId": "billing", "state": "Ongoing", "producerId": 7, "coordinator": 1}]""");
    }

    @Test
    void listsThePartitionsOpenTransactionsAndMarksTheHangingOne() {
        assertThat(transaction("list", "--partition", "orders-0")).isZero();
        assertThat(out()).isEqualTo("""
                START-OFFSET  PRODUCER-ID  EPOCH  TRANSACTIONAL-ID  STATE
                30            8            5      -                 Hanging
                40            7            3      billing           Ongoing
                """);
    }

    @Test
    void describesAnId() {
        assertThat(transaction("describe", "billing")).isZero();
        assertThat(out()).isEqualTo("""
                Transactional id  billing
                State             Ongoing
                Producer id       7
                Producer epoch    3
                Coordinator       broker 1
                Timeout           9000 ms
                Open since        1970-01-01T00:00:01Z
                Partitions        orders-0
                """);
        assertThat(kafka.requests(FindCoordinatorRequest.class)).allMatch(request -> request.keyType() == 1);
    }

    @Test
    void describesAnIdAsJson() {
        assertThat(transaction("describe", "audit", "--json")).isZero();
        assertThat(out()).isEqualToIgnoringWhitespace("""
                {"transactionalId": "audit", "state": "CompleteCommit", "producerId": 8, "producerEpoch": 6,
                 "coordinator": 1, "timeoutMs": 9000, "startTimeMs": null, "partitions": []}""");
    }

    @Test
    void abortFencesTheProducerAndWaitsForTheMarkers() {
        assertThat(transaction("abort", "billing")).isZero();
        assertThat(kafka.requests(InitProducerIdRequest.class))
                .hasSize(2)
                .containsOnly(new InitProducerIdRequest("billing", 9000, -1, (short) -1));
    }

    @Test
    void abortWritesAMarkerForAHangingTransaction() {
        assertThat(transaction("abort", "--partition", "orders-0", "--start-offset", "30"))
                .isZero();
        assertThat(kafka.requests(WriteTxnMarkersRequest.class))
                .flatMap(WriteTxnMarkersRequest::markers)
                .containsExactly(new WriteTxnMarkersRequest.Marker(
                        8, (short) 5, false, List.of(new WriteTxnMarkersRequest.Topic("orders", List.of(0))), 2, (byte)
                                0));
    }

    @Test
    void abortChangesNothingWhenItsTargetIsWrong() {
        assertFails("no transactional id typo", "abort", "typo");
        assertFails("audit has no open transaction", "abort", "audit");
        assertFails("is not hanging: it belongs to billing", "abort", "--partition=orders-0", "--start-offset=40");
        assertFails("no open transaction starts at offset 31", "abort", "--partition=orders-0", "--start-offset=31");
        assertFails("orders has no partition 1", "abort", "--partition=orders-1", "--start-offset=30");
        assertThat(kafka.requests(InitProducerIdRequest.class)).isEmpty();
        assertThat(kafka.requests(WriteTxnMarkersRequest.class)).isEmpty();
    }

    private void assertFails(String message, String... words) {
        assertThat(transaction(words)).isEqualTo(1);
        assertThat(err()).contains(message);
    }

    private int transaction(String... words) {
        return flotilla(Stream.of(List.of("transaction"), List.of(words), List.of("-b", kafka.bootstrap()))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    private static <T> boolean matches(List<T> filter, T value) {
        return filter.isEmpty() || filter.contains(value);
    }

    private static DescribeTransactionsResponse.Transaction described(String id) {
        var described = DescribeTransactionsResponse.Transaction.builder()
                .transactionalId(id)
                .transactionTimeoutMs(9000)
                .transactionStartTimeMs(1000);
        switch (id) {
            case "billing" ->
                described
                        .transactionState("Ongoing")
                        .producerId(7)
                        .producerEpoch((short) 3)
                        .topics(List.of(new DescribeTransactionsResponse.Topic("orders", List.of(0))));
            case "audit" ->
                described.transactionState("CompleteCommit").producerId(8).producerEpoch((short) 6);
            default -> described.errorCode(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.code());
        }
        return described.build();
    }

    private static DescribeProducersResponse producers() {
        List<DescribeProducersResponse.Producer> producers = List.of(
                new DescribeProducersResponse.Producer(7, 3, 0, 0, -1, 40),
                new DescribeProducersResponse.Producer(8, 5, 0, 0, 2, 30),
                new DescribeProducersResponse.Producer(9, 0, 0, 0, -1, -1));
        return new DescribeProducersResponse(
                0,
                List.of(new DescribeProducersResponse.Topic(
                        "orders", List.of(new DescribeProducersResponse.Partition(0, (short) 0, null, producers)))));
    }
}
