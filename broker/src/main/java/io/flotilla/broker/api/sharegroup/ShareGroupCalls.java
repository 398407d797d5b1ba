package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.share.ShareGroups;
import io.flotilla.broker.internaltopic.FeatureGate;
import io.flotilla.broker.request.AnswerLimit;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs the handlers' commands on the share groups of this broker's group coordinators. Thread-safe. */
public final class ShareGroupCalls {
    private final GroupCoordinators coordinators;
    private final FeatureGate gate;

    public ShareGroupCalls(GroupCoordinators coordinators, FeatureGate gate) {
        this.coordinators = coordinators;
        this.gate = gate;
    }

    <R> CompletableFuture<R> submit(Principal caller, String groupId, Function<ShareGroups, Outcome<R>> command) {
        return ifEnabled(() -> coordinators.submit(
                groupId,
                machine -> command.apply(machine.calledBy(groupId, caller).type(ShareGroups.class))));
    }

    <R> CompletableFuture<R> read(String groupId, Function<ShareGroups, Outcome<R>> command) {
        return ifEnabled(() -> coordinators.read(groupId, machine -> command.apply(machine.type(ShareGroups.class))));
    }

    /** See {@link ShareGroups#whileEmpty}. Every refusal fails the future. */
    CompletableFuture<Void> whileEmpty(
            Principal caller, String groupId, boolean create, Supplier<CompletableFuture<?>> work) {
        if (groupId.isEmpty()) {
            return CompletableFuture.failedFuture(emptyGroupId());
        }
        return submit(caller, groupId, groups -> groups.whileEmpty(groupId, create, work))
                .thenAccept(error -> {
                    if (error != ErrorCode.NONE) {
                        throw new CoordinatorException(error, error.message());
                    }
                });
    }

    /** Lets a group begin again in these topics. */
    CompletableFuture<?> forgetStarts(String groupId, List<UUID> topicIds) {
        return coordinators.submit(groupId, machine -> machine.starts().forgetTopics(groupId, topicIds));
    }

    static CoordinatorException emptyGroupId() {
        return new CoordinatorException(ErrorCode.INVALID_GROUP_ID, "The group id is empty.");
    }

    <R> CompletableFuture<R> ifEnabled(Supplier<CompletableFuture<R>> call) {
        try {
            gate.check();
        } catch (CoordinatorException e) {
            return CompletableFuture.failedFuture(e);
        }
        return call.get();
    }

    /** Returns a function that turns a {@link CoordinatorException} into a response, and passes other failures on. */
    static <R> Function<Throwable, R> refusal(BiFunction<ErrorCode, String, R> response) {
        return failure -> response.apply(
                CoordinatorException.errorOf(failure),
                String.valueOf(Futures.cause(failure).getMessage()));
    }

    AnswerLimit newAnswerLimit() {
        return new AnswerLimit(coordinators.copyableBytes());
    }

    /** Describes each group; see {@link GroupCoordinators#copyEach}. */
    <R> CompletableFuture<List<R>> copyEach(
            Executor loop, List<String> ids, Function<String, CompletableFuture<R>> describe) {
        return coordinators.copyEach(loop, ids, describe);
    }
}
