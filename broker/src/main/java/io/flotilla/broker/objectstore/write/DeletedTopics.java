package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of deleted topics, which have no leader left to do it. The cluster metadata lists such a topic until the metadata
 * leader has emptied its prefix twice, a sweep interval apart: an upload may have been under way at the deletion. Objects that a
 * restored topic has borrowed or that the store refuses to delete stay, and keep the topic listed. Runs on the metadata loop.
 */
public final class DeletedTopics {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

    private final EventLoop loop;
    private final String clusterId;
    private final Supplier<Collection<UUID>> listed;
    private final Function<UUID, CompletableFuture<Void>> finish;
    private final TierServices services;
    private final PeriodicTask task;

    /** When the second pass is due, for the topics that have had their first. */
    private final Map<UUID, Long> secondPassMs = new HashMap<>();

    /** The passes in progress. */
    private final Map<UUID, Pass> passes = new HashMap<>();

    /** A pass has reached the key {@code after}, and has left no object so far if it {@code isClean}. */
    private record Pass(String after, boolean isClean) {
        static final Pass NEW = new Pass("", true);
    }

    /**
     * @param listed the topics whose objects this broker must delete; empty unless it leads the metadata
     * @param finish takes a topic off that list
     */
    public DeletedTopics(
            EventLoop loop,
            String clusterId,
            Supplier<Collection<UUID>> listed,
            Function<UUID, CompletableFuture<Void>> finish,
            TierServices services) {
        this.loop = loop;
        this.clusterId = clusterId;
        this.listed = listed;
        this.finish = finish;
        this.services = services;
        this.task = PeriodicTask.adaptive(loop, services.settings().pollMs(), this::step);
    }

    public void start() {
        task.start();
    }

    public void stop() {
        task.stop();
    }

    /** Deletes one page of objects, and returns the delay before the next step. */
    private CompletableFuture<Long> step() {
        Collection<UUID> topics = listed.get();
        secondPassMs.keySet().retainAll(topics);
        passes.keySet().retainAll(topics);
        long now = services.elapsedMs();
        return topics.stream()
                .filter(topic -> secondPassMs.getOrDefault(topic, now) <= now)
                .findFirst()
                .map(topic -> deletePage(topic).handle((nothing, failure) -> delayAfter(failure)))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(services.settings().pollMs()));
    }

    private CompletableFuture<?> deletePage(UUID topic) {
        Pass pass = passes.getOrDefault(topic, Pass.NEW);
        return services.store()
                .list(loop, Origin.topicPrefix(clusterId, topic), pass.after())
                .thenCompose(page -> {
                    List<String> keys =
                            page.objects().stream().map(ObjectStore.Listed::key).toList();
                    return DeletionGate.deleteReleased(services, loop, topic, keys)
                            .thenCompose(areGone -> {
                                boolean isClean = pass.isClean() && areGone;
                                if (!page.hasMore()) {
                                    return passed(topic, isClean);
                                }
                                passes.put(topic, new Pass(page.lastKey(), isClean));
                                return CompletableFuture.completedFuture(null);
                            });
                });
    }

    private CompletableFuture<Void> passed(UUID topic, boolean isClean) {
        passes.remove(topic);
        boolean isSecondPass = secondPassMs.containsKey(topic);
        // Also after the second pass: if the record does not commit, a third one follows.
        secondPassMs.put(topic, services.elapsedMs() + services.settings().sweepIntervalMs());
        return isSecondPass && isClean ? finish.apply(topic) : CompletableFuture.completedFuture(null);
    }

    private long delayAfter(@Nullable Throwable failure) {
        if (failure == null) {
            return 0;
        }
        services.logThrottle()
                .log(
                        LOG.atWarn(),
                        "Failed to delete the objects of a deleted topic, and will retry: {}",
                        String.valueOf(failure.getCause()));
        return services.settings().maxBackoffMs();
    }
}
