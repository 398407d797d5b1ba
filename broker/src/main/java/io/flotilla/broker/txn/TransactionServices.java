package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What a broker provides to all its {@link TransactionMachine}s.
 *
 * @param producerIds supplies unused ids; completes on any thread, and is empty if there is none now
 */
public record TransactionServices(
        TransactionSettings settings,
        TransactionRules rules,
        StateMemory heap,
        Clock clock,
        Supplier<CompletableFuture<OptionalLong>> producerIds,
        Markers markers,
        Counter commits,
        Counter aborts) {

    /** Carries a decision to the partitions of its transaction. */
    @FunctionalInterface
    public interface Markers {
        /**
         * Completes, on any thread, with NONE once every partition has committed the marker, or with TRANSACTION_COORDINATOR_FENCED if
         * the remaining ones know a later coordinator. Never fails; cancelling it stops the retries.
         */
        CompletableFuture<ErrorCode> send(
                TransactionMarker marker, byte transactionVersion, List<TxnPartition> partitions);
    }
}
