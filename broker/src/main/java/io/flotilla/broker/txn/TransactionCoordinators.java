package io.flotilla.broker.txn;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.TransactionProperties;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.internaltopic.Coordinators;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import io.flotilla.wire.message.TransactionOutcomesResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** The transaction coordinators of this broker, on the partitions of {@code __transaction_state}; keys are transactional ids. Thread-safe. */
public final class TransactionCoordinators extends Coordinators<TransactionMachine> {
    /** The topic that holds the state of transactional ids. */
    public static final String TOPIC = TopicNames.TRANSACTION_STATE;

    private final TransactionServices services;

    /** Creates the coordinators; {@code createTopic} requests the topic's creation, is called often and must not block. */
    public TransactionCoordinators(
            TransactionServices services,
            MetadataCache metadata,
            LeaderTable leaders,
            Liveness liveness,
            Runnable createTopic) {
        super(TOPIC, services.clock(), metadata, leaders, liveness, createTopic);
        this.services = services;
    }

    /** Describes {@link #TOPIC} as the broker's configuration asks for it. Decisions are synced whatever the default for topics is. */
    public static InternalTopic topic(BrokerConfig config) {
        return stateTopic(
                TOPIC,
                config,
                TransactionProperties.PARTITIONS,
                TransactionProperties.REPLICATION_FACTOR,
                TransactionProperties.SEGMENT_BYTES,
                /* alwaysSynced= */ true);
    }

    @Override
    protected TransactionMachine newMachine(int partition, int term, Timers timers, IntSupplier maxBatchBytes) {
        return new TransactionMachine(partition, term, timers, maxBatchBytes, services);
    }

    /** Runs a producer's command. The result carries any refusal. */
    public CompletableFuture<TxnResult> run(
            String transactionalId, Function<TransactionMachine, Outcome<TxnResult>> command) {
        return run(transactionalId, command, TxnResult::failed);
    }

    /** Runs a command for a client, and answers through {@code refused} if the id is invalid or has no coordinator here. */
    public <R> CompletableFuture<R> run(
            String transactionalId, Function<TransactionMachine, Outcome<R>> command, Function<ErrorCode, R> refused) {
        if (transactionalId.isEmpty()) {
            return CompletableFuture.completedFuture(refused.apply(ErrorCode.INVALID_REQUEST));
        }
        return submit(transactionalId, command)
                .exceptionally(failure -> refused.apply(CoordinatorException.errorOf(failure)));
    }

    /**
     * Makes a coordinator's new commits wait for a cut, up to {@code limitMs}. Completes with true once its earlier commits have all their
     * markers. Never fails.
     */
    public CompletableFuture<Boolean> holdCommits(PartitionId partition, long cutId, long limitMs) {
        return holds(read(partition, machine -> machine.hold().begin(cutId, limitMs)));
    }

    /** Ends the hold at once. Completes with whether the coordinator has led and held its commits throughout. Never fails. */
    public CompletableFuture<Boolean> releaseCommits(PartitionId partition, long cutId) {
        return holds(submitConfirmed(partition, machine -> machine.hold().end(cutId)));
    }

    private static CompletableFuture<Boolean> holds(CompletableFuture<OptionalInt> answer) {
        return answer.handle((partition, failure) -> failure == null && partition.isPresent());
    }

    /** Answers what the coordinators on this broker know of open transactions. */
    public CompletableFuture<TransactionOutcomesResponse> outcomes(TransactionOutcomesRequest request) {
        return readAll(machine -> machine.outcomes(request.transactions()))
                .thenApply(answers -> merge(answers, request.transactions().size()));
    }

    /** Combines the successful answers of several coordinators to {@code count} questions. At most one of them knows each producer. */
    public static TransactionOutcomesResponse merge(List<TransactionOutcomesResponse> answers, int count) {
        SortedSet<Integer> partitions = new TreeSet<>();
        List<Byte> outcomes = new ArrayList<>(Collections.nCopies(count, TransactionOutcome.UNKNOWN.code()));
        for (TransactionOutcomesResponse answer : answers) {
            partitions.addAll(answer.partitions());
            for (int i = 0; i < answer.outcomes().size(); i++) {
                if (TransactionOutcome.of(answer.outcomes().get(i)) != TransactionOutcome.UNKNOWN) {
                    outcomes.set(i, answer.outcomes().get(i));
                }
            }
        }
        return new TransactionOutcomesResponse(ErrorCode.NONE.code(), List.copyOf(partitions), outcomes);
    }
}
