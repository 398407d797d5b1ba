package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The progress of a source's share groups, read once. */
final class SourceShareGroups {
    /** Later versions add the lag, for which the source asks each partition's leader. */
    private static final int VERSION = 0;

    private static final int GROUPS_PER_REQUEST = 100;

    /**
     * A group's progress in a partition.
     *
     * @param state not started where the group's reset policy has yet to decide
     * @param whole false if the source tells only the start offset, as Kafka does
     */
    record Position(ShareState state, boolean whole) {}

    /** By group, topic and partition. */
    final SortedMap<String, Map<String, Map<Integer, Position>>> positions = new TreeMap<>();

    /** By group: why its start offsets could not be read. */
    final SortedMap<String, SourceException> failures = new TreeMap<>();

    private SourceShareGroups() {}

    /** Asks the coordinators of the matching groups. */
    static CompletableFuture<SourceShareGroups> read(
            LinkServices services, String link, String pattern, Map<String, SourceConnection> coordinators) {
        return coordinators.isEmpty()
                ? CompletableFuture.completedFuture(new SourceShareGroups())
                : services.matching(link, pattern, coordinators.keySet()).thenCompose(ids -> read(ids, coordinators));
    }

    private static CompletableFuture<SourceShareGroups> read(
            List<String> ids, Map<String, SourceConnection> coordinators) {
        SourceShareGroups groups = new SourceShareGroups();
        Map<SourceConnection, List<String>> byCoordinator = new LinkedHashMap<>();
        ids.forEach(id -> byCoordinator
                .computeIfAbsent(coordinators.get(id), first -> new ArrayList<>())
                .add(id));
        return Futures.gather(
                        byCoordinator.entrySet(),
                        each -> Futures.inChunks(
                                each.getValue(), GROUPS_PER_REQUEST, chunk -> groups.describe(each.getKey(), chunk)))
                .thenApply(all -> groups);
    }

    private CompletableFuture<Void> describe(SourceConnection coordinator, List<String> ids) {
        DescribeShareGroupOffsetsRequest request = DescribeShareGroupOffsetsRequest.builder()
                .groups(ids.stream()
                        .map(id -> new DescribeShareGroupOffsetsRequest.Group(id, null))
                        .toList())
                .includeStates(true)
                .build();
        return coordinator
                .call(
                        DescribeShareGroupOffsetsResponse.class,
                        ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
                        VERSION,
                        version -> request)
                .thenCompose(response -> {
                    response.groups().forEach(this::take);
                    // A source refuses the groups that do not fit its response, and would refuse the same ones in each
                    // round.
                    List<String> refused = response.groups().stream()
                            .filter(group -> group.errorCode() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code())
                            .map(DescribeShareGroupOffsetsResponse.Group::groupId)
                            .toList();
                    if (refused.isEmpty() || refused.size() >= ids.size()) {
                        return Futures.done();
                    }
                    refused.forEach(id -> failures.remove(id));
                    return describe(coordinator, refused);
                })
                .exceptionally(failure -> {
                    ids.forEach(id -> failures.put(id, SourceException.of(failure)));
                    return null;
                });
    }

    /** Takes all of a group's partitions or none, because a missing one counts as new. */
    private void take(DescribeShareGroupOffsetsResponse.Group group) {
        short error = group.errorCode();
        Map<String, Map<Integer, Position>> topics = new TreeMap<>();
        for (DescribeShareGroupOffsetsResponse.Topic topic : group.topics()) {
            for (DescribeShareGroupOffsetsResponse.Partition partition : topic.partitions()) {
                error = error == ErrorCode.NONE.code() ? partition.errorCode() : error;
                topics.computeIfAbsent(topic.topicName(), first -> new HashMap<>())
                        .put(partition.partitionIndex(), positionOf(partition));
            }
        }
        if (error == ErrorCode.NONE.code()) {
            positions.put(group.groupId(), topics);
        } else if (error != ErrorCode.GROUP_ID_NOT_FOUND.code()) {
            failures.put(group.groupId(), explain(group.groupId(), error));
        }
    }

    private static Position positionOf(DescribeShareGroupOffsetsResponse.Partition partition) {
        return partition.state() == null
                ? new Position(ShareState.startingAt(Math.max(-1, partition.startOffset())), false)
                : new Position(ShareState.decode(partition.state()), true);
    }

    private static SourceException explain(String id, short error) {
        return error == ErrorCode.UNSUPPORTED_VERSION.code()
                ? new SourceException(SourceException.Kind.UNSUPPORTED, "The source has share groups turned off")
                : SourceException.ofCode(error, "read the start offsets of group " + id, "DESCRIBE on the group");
    }
}
