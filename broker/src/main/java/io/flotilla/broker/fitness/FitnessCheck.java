package io.flotilla.broker.fitness;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Observes one kind of problem, about once a second. A check needs no memory: {@link HoldDown} steadies its results. */
public interface FitnessCheck {
    /** Returns the problems of this moment, at most one per reason and directory. Must not block; may complete on any thread. */
    CompletableFuture<List<Problem>> observe();
}
