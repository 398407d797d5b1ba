package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.RequestContext;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the topics that share groups have read, which the controller needs to authorize copies in dead letters. Thread-safe.
 *
 * @param partitions asks a group's share coordinator where the group has state
 */
@NullMarked
public record SourceTopics(Function<String, CompletableFuture<Collection<PartitionId>>> partitions) {
    private static final Set<String> SETTINGS =
            Set.of(GroupKeys.DEAD_LETTER_TOPIC.name(), GroupKeys.DEAD_LETTER_COPY.name());

    /** Whether a change of these settings of a resource could start copies. */
    static boolean matter(byte resourceType, Stream<String> settings) {
        return resourceType == ConfigResource.GROUP && settings.anyMatch(SETTINGS::contains);
    }

    /** Returns topic ids by group, without the groups whose coordinator failed. Asks nothing for a sender with all rights. */
    CompletableFuture<Map<String, Set<UUID>>> of(RequestContext context, Stream<String> groups) {
        List<String> asked = context.permissions().isUnlimited()
                ? List.of()
                : groups.distinct().toList();
        if (asked.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Map<String, Set<UUID>> found = new ConcurrentHashMap<>();
        return Futures.gatherInSlices(
                        context.loop(),
                        asked,
                        group -> partitions
                                .apply(group)
                                .thenAccept(read -> found.put(
                                        group,
                                        read.stream().map(PartitionId::topicId).collect(Collectors.toSet())))
                                .handle((nothing, failure) -> group))
                .thenApply(all -> found);
    }
}
