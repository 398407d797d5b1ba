package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.BatchTooLargeException;
import io.flotilla.broker.coordinator.LoadingException;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Runs commands on this broker's metadata state machine, for the handlers of APIs that the metadata leader answers. */
public final class MetadataLeader {
    private final MachineHost<ClusterController> host;

    public MetadataLeader(MachineHost<ClusterController> host) {
        this.host = host;
    }

    /**
     * Runs a command.
     *
     * @return completes when its records are committed, or if it has none, when a quorum has confirmed the leadership; fails with
     *     {@link ApiException}: NOT_CONTROLLER, which clients retry, when this broker does not lead or lost the lead meanwhile
     */
    public <R> CompletableFuture<R> run(Function<ClusterController, Outcome<R>> command) {
        return translating(host.submitConfirmed("", command));
    }

    /** Like {@link #run}, for periodic work that no client waits for. If it writes nothing, it costs no message and may see stale state. */
    public <R> CompletableFuture<R> runUnconfirmed(Function<ClusterController, Outcome<R>> command) {
        return translating(host.submit(command));
    }

    private static <R> CompletableFuture<R> translating(CompletableFuture<R> result) {
        return result.exceptionally(failure -> {
            throw translated(Futures.cause(failure));
        });
    }

    private static RuntimeException translated(Throwable failure) {
        if (failure instanceof NotLeaderException || failure instanceof LoadingException) {
            return new ApiException(ErrorCode.NOT_CONTROLLER, failure.getMessage());
        }
        if (failure instanceof BatchTooLargeException) {
            return new ApiException(ErrorCode.POLICY_VIOLATION, failure.getMessage() + "; ask for less at a time");
        }
        return new CompletionException(failure);
    }
}
