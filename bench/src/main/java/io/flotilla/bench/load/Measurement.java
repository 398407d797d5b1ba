package io.flotilla.bench.load;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A workload on one cluster. If the {@linkplain Workload.Cluster#outlivesRounds cluster outlives the rounds}, it measures once for
 * each of them.
 */
@NullMarked
@FunctionalInterface
public interface Measurement extends Closeable {
    /** Runs once before the first round, on a cluster that outlives the rounds. */
    default void warmUp(Target target) throws IOException {}

    /** Runs one round, and returns the figures by their metrics' keys. */
    Map<String, Double> measure(Target target) throws IOException;

    /** Runs after each round, and removes what would burden the next. */
    default void cleanUp(Target target) {}

    /** Frees processes and files, also after a failure, and so must not use the cluster. */
    @Override
    default void close() throws IOException {}
}
