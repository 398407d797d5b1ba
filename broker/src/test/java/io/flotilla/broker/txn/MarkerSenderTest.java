package io.flotilla.broker.txn;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.TRANSACTION_COORDINATOR_FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A transaction completes only when each of its partitions has the marker, or cannot need it. */
class MarkerSenderTest {
    private static final TxnPartition A = new TxnPartition("a", 0);
    private static final TxnPartition B = new TxnPartition("b", 0);
    private static final TxnPartition UNKNOWN = new TxnPartition("unknown", 0);
    private static final long RETRIES_MS = 1_000;

    private final TestLoop loop = new TestLoop();
    private final TestMetadata metadata = new TestMetadata();

    /** By topic; the others take their markers. */
    private final Map<String, ErrorCode> refusals = new HashMap<>();

    /** The committed markers, as {@code topic:producer}. */
    private final List<String> written = new ArrayList<>();

    private Supplier<CompletableFuture<Void>> refresh = () -> CompletableFuture.completedFuture(null);
    private LeaderTable.Leader leader = new LeaderTable.Leader(1, 1);
    private boolean isReachable = true;

    private final MarkerSender sender =
            new MarkerSender(loop, loop, metadata, partition -> leader, () -> refresh.get(), this::call);

    @BeforeEach
    void createTopics() {
        metadata.addTopic(A.topic(), 1);
        metadata.addTopic(B.topic(), 1);
    }

    @Test
    void anUnknownTopicCountsAsDeletedOnlyByCurrentMetadata() {
        refresh = () -> CompletableFuture.failedFuture(new IllegalStateException("no metadata leader"));
        CompletableFuture<ErrorCode> done = send(7, A, UNKNOWN);
        assertThat(done).isNotDone();

        refresh = () -> CompletableFuture.completedFuture(null);
        loop.advance(RETRIES_MS);
        assertThat(done).isCompletedWithValue(NONE);
        assertThat(written).containsExactly("a:7");
    }

    @Test
    void aTopicThatTheRefreshRevealsGetsItsMarker() {
        refresh = () -> CompletableFuture.runAsync(() -> metadata.addTopic(UNKNOWN.topic(), 1), loop);
        assertThat(send(7, UNKNOWN)).isCompletedWithValue(NONE);
        assertThat(written).containsExactly("unknown:7");
    }

    @Test
    void aMarkerWaitsForALeaderThatAnswers() {
        leader = null;
        isReachable = false;
        CompletableFuture<ErrorCode> done = send(7, A);
        leader = new LeaderTable.Leader(2, 2);
        loop.advance(RETRIES_MS);
        assertThat(done).isNotDone();

        isReachable = true;
        loop.advance(RETRIES_MS);
        assertThat(done).isCompletedWithValue(NONE);
        assertThat(written).containsExactly("a:7");
    }

    /** A second marker could end the producer's next transaction. */
    @ParameterizedTest
    @EnumSource(
            names = {"NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_OR_PARTITION", "REQUEST_TIMED_OUT", "KAFKA_STORAGE_ERROR"
            })
    void onlyTheRefusedMarkerIsSentAgain(ErrorCode error) {
        refusals.put(B.topic(), error);
        CompletableFuture<ErrorCode> other = sender.send(commit(6), (byte) 0, List.of(A));
        CompletableFuture<ErrorCode> done = send(7, A, B);
        assertThat(other).isCompletedWithValue(NONE);
        assertThat(done).isNotDone();

        refusals.clear();
        loop.advance(RETRIES_MS);
        assertThat(done).isCompletedWithValue(NONE);
        assertThat(written).containsExactly("a:6", "a:7", "b:7");
    }

    @ParameterizedTest
    @EnumSource(names = {"INVALID_PRODUCER_EPOCH", "POLICY_VIOLATION"})
    void aPartitionThatCannotHaveTheTransactionOpenNeedsNoMarker(ErrorCode error) {
        refusals.put(B.topic(), error);
        assertThat(send(7, A, B)).isCompletedWithValue(NONE);
    }

    @Test
    void aFencedMarkerDoesNotCountAsWritten() {
        refusals.put(A.topic(), TRANSACTION_COORDINATOR_FENCED);
        assertThat(send(7, A, B)).isCompletedWithValue(TRANSACTION_COORDINATOR_FENCED);
    }

    /** The coordinator has resigned, and its marker could end a later transaction. */
    @Test
    void aCancelledMarkerIsNotSentAgain() {
        isReachable = false;
        send(7, A).cancel(false);
        isReachable = true;
        loop.advance(RETRIES_MS);
        assertThat(written).isEmpty();
    }

    private CompletableFuture<ErrorCode> send(long producerId, TxnPartition... partitions) {
        CompletableFuture<ErrorCode> done = sender.send(commit(producerId), (byte) 0, List.of(partitions));
        loop.advance(RETRIES_MS);
        return done;
    }

    private static TransactionMarker commit(long producerId) {
        return new TransactionMarker(producerId, (short) 0, true, 1);
    }

    @SuppressWarnings("unchecked") // The sender calls only WriteTxnMarkers.
    private <R extends ApiMessage> CompletableFuture<R> call(int broker, ApiKey api, ApiMessage request) {
        if (!isReachable) {
            return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
        }
        List<WriteTxnMarkersResponse.Marker> results = ((WriteTxnMarkersRequest) request)
                .markers().stream()
                        .map(marker -> new WriteTxnMarkersResponse.Marker(
                                marker.producerId(),
                                marker.topics().stream()
                                        .map(topic -> write(topic.name(), marker.producerId()))
                                        .toList()))
                        .toList();
        return CompletableFuture.completedFuture((R) new WriteTxnMarkersResponse(results));
    }

    private WriteTxnMarkersResponse.Topic write(String topic, long producerId) {
        ErrorCode error = refusals.getOrDefault(topic, NONE);
        if (error == NONE) {
            written.add(topic + ":" + producerId);
        }
        return new WriteTxnMarkersResponse.Topic(
                topic, List.of(new WriteTxnMarkersResponse.Partition(0, error.code())));
    }
}
