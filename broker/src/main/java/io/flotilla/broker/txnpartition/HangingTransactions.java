package io.flotilla.broker.txnpartition;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TransactionOutcome;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.log.producer.OpenTransaction;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import io.flotilla.wire.message.TransactionOutcomesResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends transactions whose marker will never come, because an unsafe recovery lost it or lost the coordinator's state. A leader asks the
 * coordinators about each transaction that has been open for long. While one has it in progress, that coordinator enforces its timeout.
 * Otherwise the leader writes the marker itself: a commit if the coordinator recorded one, and an abort in every other case.
 * Mirrors are left alone: their transactions are the source's.
 */
public final class HangingTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(HangingTransactions.class);

    /** Lets the marker keep the producer's epoch. */
    private static final int TRANSACTION_VERSION = 0;

    private final ClusterView cluster;
    private final Replicas replicas;
    private final TransactionCoordinators coordinators;
    private final BrokerChannel channel;
    private final MarkerWriter markers;
    private final Clock clock;
    private final Counter ended;

    private record Suspect(ReplicaView replica, int term, TxnPartition partition, OpenTransaction open) {}

    public HangingTransactions(
            ClusterView cluster,
            Replicas replicas,
            TransactionCoordinators coordinators,
            BrokerChannel channel,
            MarkerWriter markers,
            Clock clock,
            Counter ended) {
        this.cluster = cluster;
        this.replicas = replicas;
        this.coordinators = coordinators;
        this.channel = channel;
        this.markers = markers;
        this.clock = clock;
        this.ended = ended;
    }

    /** Checks the transactions that have been open for {@code minAgeMs} in partitions led here. Any thread; completes on any thread. */
    public CompletableFuture<Void> check(long minAgeMs) {
        MetadataImage image = cluster.image();
        List<CompletableFuture<List<Suspect>>> found = new ArrayList<>();
        for (ReplicaView replica : replicas.with(Duty.TRANSACTIONS)) {
            if (replica.isLeading()) {
                found.add(CompletableFuture.supplyAsync(() -> suspects(replica, image, minAgeMs), replica.loop()));
            }
        }
        return Futures.all(found)
                .thenCompose(lists -> ask(lists.stream().flatMap(List::stream).toList()));
    }

    private List<Suspect> suspects(ReplicaView replica, MetadataImage image, long minAgeMs) {
        TopicInfo topic = image.topic(replica.id().topicId());
        if (topic == null || !replica.isLeading() || replica.mirror().isClosed()) {
            return List.of();
        }
        TxnPartition partition = new TxnPartition(topic.name(), replica.id().partition());
        // A start in the future comes from a clock that was set back, and must not hide the transaction.
        return replica.transactions().open().stream()
                .filter(open -> Math.abs(clock.millis() - open.startedMs()) >= minAgeMs)
                .map(open -> new Suspect(replica, replica.term(), partition, open))
                .toList();
    }

    private CompletableFuture<Void> ask(List<Suspect> suspects) {
        TopicInfo topic = cluster.image().topic(TransactionCoordinators.TOPIC);
        if (suspects.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (topic == null) {
            coordinators.createTopic();
            return CompletableFuture.completedFuture(null);
        }
        TransactionOutcomesRequest request = new TransactionOutcomesRequest(suspects.stream()
                .map(suspect -> new TransactionOutcomesRequest.Transaction(
                        suspect.open().producerId(),
                        suspect.open().producerEpoch(),
                        suspect.partition().topic(),
                        suspect.partition().index()))
                .toList());
        List<CompletableFuture<TransactionOutcomesResponse>> answers = IntStream.range(0, topic.partitions())
                .mapToObj(partition -> cluster.partition(topic, partition))
                .filter(ClusterView.PartitionView::hasLeader)
                .map(ClusterView.PartitionView::leader)
                .distinct()
                .map(broker -> channel.<TransactionOutcomesResponse>call(broker, ApiKey.TRANSACTION_OUTCOMES, request)
                        .exceptionally(
                                failure -> TransactionOutcomesResponse.builder().build()))
                .toList();
        return Futures.all(answers).thenAccept(responses -> {
            TransactionOutcomesResponse merged = TransactionCoordinators.merge(responses, suspects.size());
            boolean allAnswered = merged.partitions().size() == topic.partitions();
            for (int i = 0; i < suspects.size(); i++) {
                Suspect suspect = suspects.get(i);
                TransactionOutcome outcome =
                        TransactionOutcome.of(merged.outcomes().get(i));
                if (outcome != TransactionOutcome.IN_PROGRESS
                        && (outcome != TransactionOutcome.UNKNOWN || allAnswered)) {
                    suspect.replica().loop().execute(() -> end(suspect, outcome));
                }
            }
        });
    }

    /** A healthy transaction may have ended while the coordinators answered, and the producer may have begun its next one. */
    @SuppressWarnings("FutureReturnValueIgnored") // After a failure, the next check finds the transaction again.
    private void end(Suspect suspect, TransactionOutcome outcome) {
        ReplicaView replica = suspect.replica();
        OpenTransaction open = suspect.open();
        if (!replica.isLeading()
                || replica.term() != suspect.term()
                || !replica.transactions().open().contains(open)) {
            return;
        }
        boolean commit = outcome == TransactionOutcome.COMMIT;
        TransactionMarker marker = new TransactionMarker(
                open.producerId(), open.producerEpoch(), commit, Math.max(open.coordinatorEpoch(), 0));
        markers.write(suspect.partition(), marker, TRANSACTION_VERSION).thenAccept(error -> {
            if (error == ErrorCode.NONE) {
                ended.increment();
                LOG.warn(
                        "{}: {} the hanging transaction of producer {} from offset {}; {}",
                        suspect.partition(),
                        commit ? "committed" : "aborted",
                        open.producerId(),
                        open.firstOffset(),
                        commit ? "its coordinator had committed it" : "no coordinator has a commit for it");
            }
        });
    }
}
