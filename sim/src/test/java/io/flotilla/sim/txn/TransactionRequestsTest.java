package io.flotilla.sim.txn;

import static io.flotilla.sim.txn.ScriptedProducer.COORDINATOR;
import static io.flotilla.sim.txn.ScriptedProducer.TOPIC;
import static io.flotilla.wire.frame.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.flotilla.wire.frame.ErrorCode.ILLEGAL_GENERATION;
import static io.flotilla.wire.frame.ErrorCode.INVALID_PRODUCER_EPOCH;
import static io.flotilla.wire.frame.ErrorCode.INVALID_REGULAR_EXPRESSION;
import static io.flotilla.wire.frame.ErrorCode.INVALID_TXN_STATE;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.flotilla.wire.frame.ErrorCode.OPERATION_NOT_ATTEMPTED;
import static io.flotilla.wire.frame.ErrorCode.PRODUCER_FENCED;
import static io.flotilla.wire.frame.ErrorCode.TOPIC_AUTHORIZATION_FAILED;
import static io.flotilla.wire.frame.ErrorCode.TRANSACTION_ABORTABLE;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_MEMBER_ID;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static io.flotilla.wire.frame.ErrorCode.UNSTABLE_OFFSET_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerApis;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.txn.TransactionOutcome;
import io.flotilla.broker.txnpartition.HangingTransactions;
import io.flotilla.broker.txnpartition.MarkerWriter;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.DescribeTransactionsResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import io.flotilla.wire.message.TransactionOutcomesResponse;
import io.flotilla.wire.message.TransferLeaderRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions across brokers, request by request. */
class TransactionRequestsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final int CHECK_MS = 1_000;

    private CalmCluster cluster = new CalmCluster(Map.of(
            "transaction.state.log.num.partitions",
            "2",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms",
            String.valueOf(CHECK_MS)));
    private ScriptedProducer producer = new ScriptedProducer(cluster);

    private void start(int brokers, Integer... replicas) {
        cluster.start(brokers);
        cluster.runUntil(() -> cluster.image(brokers).features().areHighest());
        producer.createTopics(replicas);
        assertThat(producer.init()).isEqualTo(NONE);
    }

    @Test
    void batchesQueueBehindTheFirstAndTheNextTransactionNeedsNoRetry() {
        start(3, 3, 2, 1);
        for (boolean commit : new boolean[] {true, false, true}) {
            List<CompletableFuture<ErrorCode>> batches = IntStream.range(0, 3)
                    .mapToObj(sequence -> producer.produce(3, 12, sequence))
                    .toList();
            assertThat(batches)
                    .allSatisfy(batch -> assertThat(cluster.await(batch)).isEqualTo(NONE));
            assertThat(producer.end(5, commit)).isEqualTo(NONE);
        }
        cluster.runUntil(() -> replica(3, TOPIC).lastStableOffset() == 12);
        assertThat(aborted(3)).containsExactly(4L);
    }

    /** The partition knows no sequence of this producer, so it would take the second batch without the first. */
    @Test
    void aBatchDoesNotPassAnEarlierOneThatIsRefused() {
        start(3, 3);
        cluster.network.block(SimBroker.host(COORDINATOR), SimBroker.host(3));
        CompletableFuture<ErrorCode> first = producer.produce(3, 11, 0);
        cluster.run(100);
        assertThat(producer.addPartitions(3, TOPIC)).containsExactly(NONE);
        CompletableFuture<ErrorCode> second = producer.produce(3, 11, 1);
        cluster.run(100);
        cluster.network.unblockAll();

        assertThat(List.of(cluster.await(first), cluster.await(second))).containsOnly(TRANSACTION_ABORTABLE);
        assertThat(replica(3, TOPIC).logEndOffset()).isZero();
    }

    @Test
    void theRefusalOfAFencedProducerSparesItsSuccessorsBatch() {
        start(3, 3);
        assertThat(producer.init()).isEqualTo(NONE);
        cluster.network.block(SimBroker.host(COORDINATOR), SimBroker.host(3));
        producer.epoch--;
        CompletableFuture<ErrorCode> fenced = producer.produce(3, 12, 0);
        producer.epoch++;
        CompletableFuture<ErrorCode> current = producer.produce(3, 12, 0);
        cluster.run(100);
        cluster.network.unblockAll();

        assertThat(cluster.await(fenced)).isEqualTo(INVALID_PRODUCER_EPOCH);
        assertThat(cluster.await(current)).isEqualTo(NONE);
    }

    @Test
    void aLeaderVerifiesBatchesAlsoBeforeItsFirstCommit() {
        start(3, 3, 2);
        var handOver = new TransferLeaderRequest(replica(3, TOPIC).id().topicId(), 0, 2, false, "test");
        var _ = BrokerApis.askItself(cluster.broker(3).broker(), 3, handOver);
        cluster.runUntil(replica(2, TOPIC)::isElected);
        cluster.network.block(SimBroker.host(3), SimBroker.host(2));
        CompletableFuture<ErrorCode> notAdded = producer.produce(2, 11, 0);
        cluster.run(100);
        assertThat(replica(2, TOPIC).checkLeading()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        cluster.network.unblockAll();

        assertThat(cluster.await(notAdded)).isEqualTo(TRANSACTION_ABORTABLE);
    }

    /** As after a restore in which the partition's snapshot is newer than the coordinator's. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anApplicationStartsThoughAPartitionKnowsALaterEpochOrCoordinator(boolean laterEpoch) {
        start(3, 3);
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(NONE);
        if (laterEpoch) {
            producer.epoch = 100;
        } else {
            producer.coordinatorEpoch = 100;
        }
        assertThat(producer.writeAbortMarker(3, TOPIC)).isEqualTo(NONE);
        cluster.broker(COORDINATOR).kill();
        cluster.broker(COORDINATOR).start();
        cluster.run(5_000);

        assertThat(producer.init()).isEqualTo(NONE);
        long offset = replica(3, TOPIC).logEndOffset();
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(NONE);
        assertThat(producer.end(5, true)).isEqualTo(NONE);
        cluster.runUntil(() -> replica(3, TOPIC).lastStableOffset() == offset + 2);
        assertThat(aborted(3)).containsExactly(0L);
    }

    @Test
    void offsetsArePendingUntilTheMarkerAlsoAcrossARestart() {
        start(3, 3);
        assertThat(cluster.await(producer.commitOffset(5, 10))).isEqualTo(NONE);
        cluster.broker(2).kill();
        cluster.broker(2).start();
        cluster.run(3_000);
        assertThat(producer.fetchOffset(true).errorCode()).isEqualTo(UNSTABLE_OFFSET_COMMIT.code());
        assertThat(producer.fetchOffset(false).committedOffset()).isEqualTo(-1);

        assertThat(producer.end(5, true)).isEqualTo(NONE);
        assertThat(cluster.await(producer.commitOffset(5, 20))).isEqualTo(NONE);
        assertThat(cluster.await(producer.commitOffset(5, 30, 4, "gone"))).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(producer.end(5, false)).isEqualTo(NONE);
        cluster.run(100);
        assertThat(producer.fetchOffset(true).committedOffset()).isEqualTo(10);

        cluster.broker(2).kill();
        cluster.broker(2).start();
        cluster.run(3_000);
        assertThat(producer.fetchOffset(true).committedOffset()).isEqualTo(10);
    }

    /** KAFKA-14884, KAFKA-15449. */
    @ParameterizedTest
    @ValueSource(strings = {TOPIC, "__consumer_offsets"})
    void aWriteWhoseVerificationIsOvertakenByAMarkerOpensNoTransaction(String topic) {
        start(3, 2);
        assertThat(producer.addOffsets()).isEqualTo(NONE);
        assertThat(producer.addPartitions(3, TOPIC)).containsExactly(NONE);
        cluster.network.block(SimBroker.host(COORDINATOR), SimBroker.host(2));
        CompletableFuture<ErrorCode> late =
                topic.equals(TOPIC) ? producer.produce(2, 11, 0) : producer.commitOffset(4, 10);
        cluster.run(100);
        assertThat(producer.writeAbortMarker(2, topic)).isEqualTo(NONE);
        assertThat(late).isNotDone();

        cluster.network.unblockAll();
        assertThat(cluster.await(late)).isEqualTo(INVALID_TXN_STATE);
        assertThat(replica(2, topic).logEndOffset()).as("only the marker").isEqualTo(1);
    }

    @Test
    void aClientsMarkersWaitInSlicesAndAreAnsweredInOrder() {
        start(3, 2, 3);
        cluster.network.block(SimBroker.host(2), SimBroker.host(3));
        List<Integer> partitions =
                IntStream.range(0, 2_500).mapToObj(i -> i % 2).toList();
        CompletableFuture<List<ErrorCode>> errors = producer.writeAbortMarkers(2, TOPIC, partitions);
        cluster.run(100);
        assertThat(replica(2, TOPIC).logEndOffset()).isBetween(1L, 500L);

        cluster.network.unblockAll();
        assertThat(cluster.await(errors))
                .isEqualTo(partitions.stream()
                        .map(partition -> partition == 0 ? NONE : UNKNOWN_TOPIC_OR_PARTITION)
                        .toList());
        assertThat(replica(2, TOPIC).logEndOffset()).isEqualTo(1_250);
    }

    @Test
    void aFencedOffsetCommitDoesNotReloadTheGroupCoordinator() {
        start(3, 3);
        assertThat(cluster.await(producer.commitOffset(5, 10))).isEqualTo(NONE);
        assertThat(producer.end(5, true)).isEqualTo(NONE);
        // Until its generation is stable, a member exists only in the coordinator's memory.
        JoinGroupRequest.Builder join = JoinGroupRequest.builder()
                .groupId(ScriptedProducer.GROUP)
                .sessionTimeoutMs(30_000)
                .rebalanceTimeoutMs(30_000)
                .protocolType("consumer")
                .protocols(List.of(new JoinGroupRequest.Protocol("range", new byte[0])));
        JoinGroupResponse member = producer.ask(2, join.build(), 3, JoinGroupResponse.class);

        producer.epoch--;
        assertThat(cluster.await(producer.commitOffset(5, 20))).isEqualTo(INVALID_PRODUCER_EPOCH);
        assertThat(producer.writeAbortMarker(2, "__consumer_offsets")).isEqualTo(INVALID_PRODUCER_EPOCH);
        producer.epoch++;
        assertThat(cluster.await(producer.commitOffset(5, 20, member.generationId() + 1, member.memberId())))
                .isEqualTo(ILLEGAL_GENERATION);
        assertThat(cluster.await(producer.commitOffset(5, 20, member.generationId(), member.memberId())))
                .isEqualTo(NONE);
    }

    @Test
    void version6CommitsOffsetsByTopicIdAndNamesAMissingGroup() {
        start(3, 3);
        producer.topicId = new UUID(7, 7);
        assertThat(cluster.await(producer.commitOffset(6, 10))).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);

        producer.topicId = cluster.image(1).topic(ScriptedProducer.TOPIC).id();
        assertThat(cluster.await(producer.commitOffset(5, 10, 4, "gone"))).isEqualTo(ILLEGAL_GENERATION);
        assertThat(cluster.await(producer.commitOffset(6, 10, 4, "gone"))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(cluster.await(producer.commitOffset(6, 10))).isEqualTo(NONE);
        assertThat(producer.end(5, true)).isEqualTo(NONE);
        cluster.run(100);
        assertThat(producer.fetchOffset(true).committedOffset()).isEqualTo(10);
    }

    /** KAFKA-16386. */
    @Test
    void eachVersionGetsErrorsThatItKnows() {
        start(3, 3);
        assertThat(cluster.await(producer.produce(3, 10, 0))).isEqualTo(INVALID_TXN_STATE);
        assertThat(cluster.await(producer.produce(3, 11, 0))).isEqualTo(TRANSACTION_ABORTABLE);
        assertThat(cluster.await(producer.commitOffset(3, 1))).isEqualTo(INVALID_TXN_STATE);
        assertThat(cluster.await(producer.commitOffset(4, 1))).isEqualTo(TRANSACTION_ABORTABLE);
        assertThat(producer.addPartitions(3, TOPIC, "missing", "__consumer_offsets"))
                .containsExactly(OPERATION_NOT_ATTEMPTED, UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED);
        assertThat(producer.describe().transactionState()).isEqualTo("Empty");

        assertThat(producer.init()).isEqualTo(NONE);
        producer.epoch--;
        assertThat(producer.addPartitions(1, TOPIC)).containsExactly(INVALID_PRODUCER_EPOCH);
        assertThat(producer.addPartitions(2, TOPIC)).containsExactly(PRODUCER_FENCED);
        assertThat(producer.end(1, true)).isEqualTo(INVALID_PRODUCER_EPOCH);
        assertThat(producer.end(2, true)).isEqualTo(PRODUCER_FENCED);
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(INVALID_PRODUCER_EPOCH);

        cluster.broker(COORDINATOR).kill();
        assertThat(cluster.await(producer.produce(3, 7, 0))).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(cluster.await(producer.commitOffset(1, 1))).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(replica(3, TOPIC).logEndOffset()).isZero();
    }

    /** KAFKA-5202. */
    @Test
    void theMarkerForADeletedTopicCountsAsWritten() {
        start(3, 3);
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(NONE);
        producer.deleteTopic(TOPIC);
        assertThat(producer.end(5, true)).isEqualTo(NONE);
        cluster.run(1_000);
        assertThat(producer.describe().transactionState()).isEqualTo("CompleteCommit");
    }

    /** Without its marker, the committed record would join the next transaction, and be aborted with it. */
    @Test
    void aCoordinatorThatHasNotHeardOfATopicDoesNotTakeItForDeleted() {
        cluster = new CalmCluster(Map.of("controller.quorum.voters", "4@" + SimBroker.host(4) + ":9092"));
        producer = new ScriptedProducer(cluster);
        cluster.start(4);
        cluster.runUntil(() -> cluster.image(2).features().areHighest());
        cluster.createTopic("__transaction_state", 1, 2);
        cluster.run(500);
        cluster.network.block(SimBroker.host(4), SimBroker.host(2));
        cluster.createTopic(TOPIC, 3);
        assertThat(producer.init()).isEqualTo(NONE);
        assertThat(producer.addPartitions(3, TOPIC)).containsExactly(NONE);
        assertThat(cluster.await(producer.produce(3, 11, 0))).isEqualTo(NONE);

        var handOver =
                new TransferLeaderRequest(replica(1, "__transaction_state").id().topicId(), 0, 2, false, "test");
        cluster.await(BrokerApis.askItself(cluster.broker(1).broker(), 1, handOver));
        producer.coordinator = 2;
        cluster.runUntil(() -> producer.end(4, true) == NONE);
        cluster.run(4_000);
        assertThat(cluster.image(2).topic(TOPIC)).isNull();

        cluster.network.unblockAll();
        producer.coordinator = cluster.leaderOf("__transaction_state-0");
        cluster.runUntil(() -> producer.addPartitions(3, TOPIC).equals(List.of(NONE)));
        assertThat(cluster.await(producer.produce(3, 11, 1))).isEqualTo(NONE);
        assertThat(producer.end(4, false)).isEqualTo(NONE);
        cluster.runUntil(() -> replica(3, TOPIC).lastStableOffset() > 2);
        assertThat(aborted(3))
                .as("only the second record, behind the first one's marker")
                .containsExactly(2L);
    }

    @Test
    void markersFollowThePartitionToItsNextLeader() {
        start(3, 3, 2, 1);
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(NONE);
        cluster.broker(3).losePower();
        assertThat(producer.end(5, true)).isEqualTo(NONE);
        cluster.runUntil(() -> replica(2, TOPIC).lastStableOffset() == 2);
        assertThat(aborted(2)).isEmpty();
    }

    @Test
    void transactionsAreListedByFilter() {
        start(3, 3);
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(NONE);
        assertThat(producer.describe().topics())
                .containsExactly(new DescribeTransactionsResponse.Topic(TOPIC, List.of(0)));
        cluster.run(100);

        ListTransactionsResponse found =
                list(new ListTransactionsRequest(List.of("Ongoing", "Odd"), List.of(producer.id), 50, "t[a-z]{1,3}"));
        assertThat(found.transactionStates())
                .containsExactly(new ListTransactionsResponse.Transaction("tx", producer.id, "Ongoing"));
        assertThat(found.unknownStateFilters()).containsExactly("Odd");
        assertThat(List.of(
                        new ListTransactionsRequest(List.of("Empty"), List.of(), -1, null),
                        new ListTransactionsRequest(List.of(), List.of(producer.id + 1), -1, null),
                        new ListTransactionsRequest(List.of(), List.of(), 60_000, null),
                        new ListTransactionsRequest(List.of(), List.of(), -1, "t")))
                .allSatisfy(
                        request -> assertThat(list(request).transactionStates()).isEmpty());
        for (String pattern : List.of("(", "((a{1000}){1000}){1000}")) {
            assertThat(list(new ListTransactionsRequest(List.of(), List.of(), -1, pattern))
                            .errorCode())
                    .isEqualTo(INVALID_REGULAR_EXPRESSION.code());
        }
    }

    @Test
    void aLeaderAbortsATransactionOnlyOnceNoCoordinatorKnowsIt() {
        start(3, 3);
        assertThat(cluster.await(producer.produce(3, 12, 0))).isEqualTo(NONE);
        cluster.run(3 * CHECK_MS);
        cluster.broker(COORDINATOR).losePower();
        cluster.run(8 * CHECK_MS);
        cluster.broker(COORDINATOR).start();
        cluster.run(3 * CHECK_MS);
        assertThat(replica(3, TOPIC).lastStableOffset()).isZero();

        producer.deleteTopic("__transaction_state");
        cluster.runUntil(() -> replica(3, TOPIC).lastStableOffset() == 2);
        assertThat(aborted(3)).containsExactly(0L);
    }

    /** In the first protocol both have the same epoch, so the partition would accept the marker. */
    @Test
    void aLateOutcomeOfOneTransactionDoesNotEndTheNext() {
        start(3, 3);
        beginV1(0);
        assertThat(producer.end(4, true)).isEqualTo(NONE); // Tells the partition the coordinator's epoch.
        beginV1(1);
        CompletableFuture<TransactionOutcomesResponse> answer = new CompletableFuture<>();
        CompletableFuture<Void> checked = hangingCheck(3, answer).check(0);
        cluster.runUntil(() -> answer.getNumberOfDependents() > 0);

        assertThat(producer.end(4, true)).isEqualTo(NONE);
        beginV1(2);
        answer.complete(
                new TransactionOutcomesResponse(NONE.code(), List.of(0), List.of(TransactionOutcome.COMMIT.code())));
        cluster.await(checked);
        cluster.run(100);
        assertThat(replica(3, TOPIC).lastStableOffset())
                .as("the start of the open transaction")
                .isEqualTo(4);
    }

    private void beginV1(int sequence) {
        assertThat(producer.addPartitions(3, TOPIC)).containsExactly(NONE);
        assertThat(cluster.await(producer.produce(3, 11, sequence))).isEqualTo(NONE);
    }

    /** Returns a broker's check for hanging transactions, with the given answer from the coordinator. */
    private HangingTransactions hangingCheck(int id, CompletableFuture<TransactionOutcomesResponse> answer) {
        Broker broker = cluster.broker(id).broker();
        MetadataCache metadata = new MetadataCache() {
            @Override
            public MetadataImage image() {
                return broker.image();
            }

            @Override
            public void subscribe(Consumer<MetadataImage> listener) {}
        };
        BrokerChannel channel = new BrokerChannel() {
            @Override
            @SuppressWarnings("unchecked") // The check calls only TransactionOutcomes.
            public <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request) {
                return (CompletableFuture<R>) answer;
            }
        };
        MarkerWriter markers = new MarkerWriter(metadata, broker.replicas(), null, broker.clock());
        return new HangingTransactions(
                broker.view(),
                broker.replicas(),
                null,
                channel,
                markers,
                broker.clock(),
                new Metrics().counter("ended", "Ended"));
    }

    @Test
    void noMarkerEntersTheCoordinatorsOwnLog() {
        start(3, 3);
        assertThat(producer.writeAbortMarker(COORDINATOR, "__transaction_state"))
                .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderRewritesTheMarkerThatAnUnsafeRecoveryLost(boolean commit) {
        start(6, 4, 5, 6);
        assertThat(cluster.await(producer.produce(4, 12, 0))).isEqualTo(NONE);
        cluster.run(500);
        cluster.broker(6).losePower();
        assertThat(producer.end(5, commit)).isEqualTo(NONE);
        cluster.run(500);
        assertThat(producer.describe().transactionState()).startsWith("Complete");
        cluster.broker(4).losePower();
        cluster.broker(5).losePower();
        cluster.broker(6).start();
        cluster.run(10_000);

        Replica survivor = replica(6, TOPIC);
        assertThat(survivor.logEndOffset()).isEqualTo(1);
        ForceReplicaRequest force = new ForceReplicaRequest(
                survivor.id().topicId(), 0, survivor.term(), survivor.log().lastIndex(), 0);
        assertThat(producer.ask(6, force, 0, ForceReplicaResponse.class).errorMessage())
                .isNull();
        cluster.runUntil(() -> replica(6, TOPIC).lastStableOffset() == 2);
        assertThat(aborted(6)).hasSize(commit ? 0 : 1);
    }

    private ListTransactionsResponse list(ListTransactionsRequest request) {
        return producer.ask(COORDINATOR, request, 2, ListTransactionsResponse.class);
    }

    private Replica replica(int broker, String topic) {
        return cluster.broker(broker)
                .broker()
                .replicas()
                .get(new PartitionId(cluster.image(broker).topic(topic).id(), 0));
    }

    /** Returns the first offsets of the topic's aborted transactions. */
    private List<Long> aborted(int broker) {
        try {
            return replica(broker, TOPIC)
                    .log()
                    .abortedTransactions(0, Long.MAX_VALUE)
                    .between(0, Long.MAX_VALUE)
                    .stream()
                    .map(AbortedTransaction::firstOffset)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
