package io.flotilla.broker.mirror.link;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.wire.message.CopyGroupOffsetsRequest.Group;
import io.flotilla.wire.message.CopyGroupOffsetsRequest.Offset;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchRequest.GroupTopic;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Compares a group's offsets at the source with those that it has in this cluster. */
final class LocalOffsets {
    private LocalOffsets() {}

    /** Returns the mirrors with a partition in which the group has an offset only at the source; all if its coordinator does not tell. */
    static CompletableFuture<List<String>> lacking(Round round, Group atSource) {
        List<GroupTopic> topics = atSource.offsets().stream()
                .collect(groupingBy(Offset::topicId, TreeMap::new, mapping(Offset::partition, toList())))
                .entrySet()
                .stream()
                .map(each -> new GroupTopic(round.image().topic(each.getKey()).name(), each.getKey(), each.getValue()))
                .toList();
        return fetch(round.services(), atSource.groupId(), topics).thenApply(response -> {
            List<OffsetFetchResponse.GroupTopic> found = response.stream()
                    .flatMap(answer -> answer.groups().stream())
                    .flatMap(group -> group.topics().stream())
                    .toList();
            return topics.stream()
                    .filter(topic -> found.stream().noneMatch(here -> covers(here, topic)))
                    .map(GroupTopic::name)
                    .toList();
        });
    }

    private static CompletableFuture<Optional<OffsetFetchResponse>> fetch(
            LinkServices services, String id, List<GroupTopic> topics) {
        var group =
                OffsetFetchRequest.Group.builder().groupId(id).topics(topics).build();
        try {
            return services.ask(
                    services.groups().coordinator(id).id(),
                    OffsetFetchRequest.builder().groups(List.of(group)).build());
        } catch (CoordinatorException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    /** The request's version decides whether the answer has a topic's id or its name. */
    private static boolean covers(OffsetFetchResponse.GroupTopic here, GroupTopic asked) {
        return (here.topicId().equals(asked.topicId()) || here.name().equals(asked.name()))
                && here.partitions().stream().allMatch(partition -> partition.committedOffset() >= 0);
    }
}
