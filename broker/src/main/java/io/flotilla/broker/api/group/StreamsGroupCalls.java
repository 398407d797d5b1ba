package io.flotilla.broker.api.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.streams.StreamsGroups;
import io.flotilla.broker.internaltopic.FeatureGate;
import io.flotilla.broker.security.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Runs the handlers' commands on the streams groups of this broker's coordinators, if the feature is on. Thread-safe. */
@NullMarked
public final class StreamsGroupCalls {
    private final GroupCoordinators coordinators;
    private final FeatureGate gate;

    public StreamsGroupCalls(GroupCoordinators coordinators, FeatureGate gate) {
        this.coordinators = coordinators;
        this.gate = gate;
    }

    <R> CompletableFuture<R> submit(Principal caller, String groupId, Function<StreamsGroups, Outcome<R>> command) {
        return gated(() -> coordinators.submit(
                groupId,
                machine -> command.apply(machine.calledBy(groupId, caller).type(StreamsGroups.class))));
    }

    <R> CompletableFuture<R> read(String groupId, Function<StreamsGroups, Outcome<R>> command) {
        return gated(() -> coordinators.read(groupId, machine -> command.apply(machine.type(StreamsGroups.class))));
    }

    private <R> CompletableFuture<R> gated(Supplier<CompletableFuture<R>> call) {
        try {
            gate.check();
        } catch (CoordinatorException e) {
            return CompletableFuture.failedFuture(e);
        }
        return call.get();
    }

    /** Describes each group; see {@link GroupCoordinators#copyEach}. */
    <R> CompletableFuture<List<R>> copyEach(
            Executor loop, List<String> ids, Function<String, CompletableFuture<R>> describe) {
        return coordinators.copyEach(loop, ids, describe);
    }
}
