package io.flotilla.broker.metadata.client;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The topics brokers keep their own state in, made when first needed. Thread-safe. */
public final class InternalTopics {
    private final MetadataCache cache;
    private final TopicCreator creator;

    public InternalTopics(MetadataCache cache, TopicCreator creator) {
        this.cache = cache;
        this.creator = creator;
    }

    /**
     * Makes an internal topic unless it is there. The metadata leader, who knows all brokers, says how many
     * replicas it has, and refuses until as many brokers are registered.
     *
     * @return never fails; NONE when the topic exists, though perhaps not in this broker's image yet
     * @throws IllegalArgumentException for a name that is no internal topic
     */
    public CompletableFuture<ErrorCode> ensure(String name) {
        if (!TopicNames.isInternal(name)) {
            throw new IllegalArgumentException(name + " is not an internal topic");
        }
        if (cache.image().topic(name) != null) {
            return CompletableFuture.completedFuture(ErrorCode.NONE);
        }
        return creator.create(List.of(TopicCreator.withDefaults(name))).thenApply(results -> results.get(name));
    }
}
