package io.flotilla.broker.component;

import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One feature of a broker: its request handlers, its replicated state, its background work and its part in readiness.
 *
 * <p>The constructor builds the feature and registers its metrics, but starts nothing. The broker then calls {@link #start},
 * {@link #metadataChanged} for every image, and {@link #stop}. A feature overrides only what it needs.
 */
public interface Component {
    /** The APIs that this component answers. Called once, before {@link #start}. */
    default List<Handler<?, ?>> handlers() {
        return List.of();
    }

    /** The topics that hold this component's state. Any thread. */
    default List<InternalTopic> internalTopics() {
        return List.of();
    }

    /** Whether this is the schema registry. Every broker then protects its topic from clients. Called once, before {@link #start}. */
    default boolean servesSchemas() {
        return false;
    }

    /** Whether this component writes Iceberg tables. A topic can get one only if every broker does. Called once, before {@link #start}. */
    default boolean writesTables() {
        return false;
    }

    /** What other modules may find through {@link BrokerCore#service}. Any thread. */
    default List<Object> sharedServices() {
        return List.of();
    }

    /** Checks produced records for topics with schema validation; null if this component does not. Called once, before {@link #start}. */
    default @Nullable RecordChecker recordChecker() {
        return null;
    }

    /** The listeners for a replica that the broker is opening; this is how a coordinator attaches to its partitions. Any thread. */
    default List<ReplicaListener> replicaListeners(LogId log) {
        return List.of();
    }

    /**
     * Starts background work and binds ports. Runs on the thread that starts the broker, before any metadata is known.
     *
     * @throws IOException with a message for the operator; the broker then stops all components and does not start
     */
    default void start() throws IOException {}

    /**
     * Applies a metadata image. Runs on the metadata loop, and only for images that contain this process's registration, so an
     * image never lacks what existed when the broker started.
     */
    default void metadataChanged(MetadataImage image) {}

    /** Runs once on the metadata loop, after all components have applied the first images. */
    default void metadataLoaded() {}

    /** What keeps the broker from being ready, in words for an operator; null if this component is ready. Any thread. */
    default @Nullable String readinessProblem() {
        return null;
    }

    /**
     * Finishes what needs this broker's leaderships, before a controlled shutdown hands them over. Runs on the metadata loop, also before
     * {@link #metadataLoaded}.
     *
     * @return completes on any thread within a few seconds. The shutdown ignores a failure
     */
    default CompletableFuture<?> prepareStop() {
        return CompletableFuture.completedFuture(null);
    }

    /** The tasks that the broker stops just before it calls {@link #stop}. The component starts each itself. On the metadata loop. */
    default List<PeriodicTask> tasks() {
        return List.of();
    }

    /**
     * Stops other background work and releases resources. Runs on the metadata loop, also if {@link #start} failed or never ran.
     *
     * @return completes on any thread; the components listed before this one keep running until then
     */
    default CompletableFuture<Void> stop() {
        return CompletableFuture.completedFuture(null);
    }
}
