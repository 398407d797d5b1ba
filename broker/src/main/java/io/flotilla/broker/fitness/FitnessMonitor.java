package io.flotilla.broker.fitness;

import io.flotilla.broker.clock.ClusterClock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Runs the checks and publishes this broker's verdict. On one loop. */
public final class FitnessMonitor {
    private final Fitness fitness;
    private final List<FitnessCheck> checks;
    private final EventLoop loop;
    private final HoldDown holdDown = new HoldDown();

    public FitnessMonitor(Fitness fitness, List<FitnessCheck> checks, EventLoop loop) {
        this.fitness = fitness;
        this.checks = checks;
        this.loop = loop;
    }

    /** The check of the links. It waits until the broker has joined the cluster, because a starting broker has no links yet. */
    public static FitnessCheck linkCheck(Fitness fitness, BooleanSupplier hasJoined) {
        return () -> CompletableFuture.completedFuture(hasJoined.getAsBoolean() ? fitness.linkProblems() : List.of());
    }

    public static FitnessCheck clockCheck(ClusterClock clock) {
        return () -> CompletableFuture.completedFuture(
                clock.reasonNotToLead().map(detail -> Problem.of(Reason.CLOCK_SKEW, detail)).stream()
                        .toList());
    }

    /** Call about once a second. Completes on the loop. */
    public CompletableFuture<Void> update() {
        return concat(checks.stream().map(FitnessCheck::observe).toList())
                .thenAcceptAsync(problems -> fitness.setVerdict(holdDown.update(problems)), loop);
    }

    static <T> CompletableFuture<List<T>> concat(List<CompletableFuture<List<T>>> parts) {
        return Futures.all(parts)
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }
}
