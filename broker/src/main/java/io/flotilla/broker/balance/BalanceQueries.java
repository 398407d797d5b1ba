package io.flotilla.broker.balance;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Answers operators on the metadata leader; elsewhere the futures fail with NOT_CONTROLLER. Thread-safe. */
@NullMarked
public final class BalanceQueries {
    private static final long MAX_USAGE_AGE_MS = 500;

    private final EventLoop loop;
    private final Observer observer;
    private final MetadataLeader controller;
    private final Supplier<CompletableFuture<Void>> refresh;

    /**
     * @param loop the observer's
     * @param refresh completes when the image has all that is committed
     */
    public BalanceQueries(
            EventLoop loop, Observer observer, MetadataLeader controller, Supplier<CompletableFuture<Void>> refresh) {
        this.loop = loop;
        this.observer = observer;
        this.controller = controller;
        this.refresh = refresh;
    }

    /** Describes the brokers and moves; {@code visible} says whether the caller may learn a topic's name. */
    public CompletableFuture<DescribeBalanceResponse> describe(
            DescribeBalanceRequest request, Predicate<String> visible) {
        return compute(false, situation -> new BalanceReport(situation, visible, request.maxMoves()).describe());
    }

    /** Plans a rebalance, and starts it unless the request is a dry run. */
    public CompletableFuture<RebalanceResponse> rebalance(RebalanceRequest request, Predicate<String> visible) {
        return compute(
                        true,
                        situation -> new BalanceReport(situation, visible, request.maxMoves()).plan(request.unpin()))
                .thenCompose(planned -> controller.run(
                        machine -> machine.balance().requestRebalance(request.dryRun(), request.unpin(), planned)));
    }

    private <T> CompletableFuture<T> compute(boolean rebuilds, Function<Situation, T> computation) {
        return controller
                .run(machine -> Outcome.read(true))
                .thenCompose(leads -> refresh.get().handle((current, failure) -> true))
                .thenComposeAsync(
                        refreshed -> observer.compute(
                                observer.usage(MAX_USAGE_AGE_MS), rebuilds ? observer.gone() : Set.of(), computation),
                        loop);
    }
}
