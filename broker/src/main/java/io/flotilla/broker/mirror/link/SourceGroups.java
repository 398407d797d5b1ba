package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.ReturnProgress;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A source's groups and their committed offsets, read once. */
final class SourceGroups {
    /** Later versions name topics by id. */
    private static final int HIGHEST_FETCH_VERSION = 9;

    private static final int FIRST_VERSION_WITH_MANY_GROUPS = 8;
    private static final int GROUPS_PER_REQUEST = 100;

    /** The states of a group without members. A source from before Kafka 2.6 reports none. */
    private static final Set<String> INACTIVE = Set.of("", "Empty", "Dead");

    /** By id, all that the link's user may describe, also those that do not match. */
    final SortedMap<String, ListGroupsResponse.Group> listed = new TreeMap<>();

    /** The share groups among {@link #listed}, each with its coordinator. */
    final SortedMap<String, SourceConnection> shareGroups = new TreeMap<>();

    /** By group. */
    final SortedMap<String, List<Commit>> commits = new TreeMap<>();

    /** By group and topic: where it starts without an offset. Only a Flotilla source tells, and it also names groups without commits. */
    final SortedMap<String, Map<String, StartRuns>> starts = new TreeMap<>();

    /** By group, or {@code *} for unknown groups: why its offsets could not be read. */
    final SortedMap<String, SourceException> failures = new TreeMap<>();

    /** @param stable false while a transaction may still change it; then the offset is unknown */
    record Commit(String topic, int partition, long offset, String metadata, boolean stable) {}

    private final boolean requireStable;

    /** Whether this cluster can store starts. Otherwise the source lists them as offsets. */
    private final boolean takesStarts;

    /** Holds equal starts once. */
    private final Map<StartRuns, StartRuns> distinctStarts = new HashMap<>();

    private SourceGroups(boolean requireStable, boolean takesStarts) {
        this.requireStable = requireStable;
        this.takesStarts = takesStarts;
    }

    /** Asks every broker of the source for the matching groups that it coordinates. Never fails. */
    static CompletableFuture<SourceGroups> read(LinkServices services, String link, String pattern, SourceView source) {
        return read(services, link, pattern, source, true);
    }

    /** @param requireStable false reads the last committed offset also while a transaction has a later one pending */
    static CompletableFuture<SourceGroups> read(
            LinkServices services, String link, String pattern, SourceView source, boolean requireStable) {
        SourceGroups groups =
                new SourceGroups(requireStable, services.image().features().allows(FormatGate.GROUP_STARTS));
        if (source.lacksCoordinator()) {
            groups.failures.put(
                    "*",
                    new SourceException(
                            SourceException.Kind.UNAVAILABLE, "Some of the source's groups have no coordinator"));
        }
        return Futures.gather(
                        source.cluster().brokers(),
                        broker -> broker.call(ListGroupsRequest.builder().build())
                                .thenCompose(
                                        listed -> matching(services, link, pattern, groups.withOffsets(broker, listed)))
                                .thenCompose(ids -> groups.fetch(broker, new ArrayDeque<>(ids)))
                                .exceptionally(failure -> {
                                    groups.failures.put(
                                            "*",
                                            new SourceException(
                                                    SourceException.of(failure).kind(), Notices.explain(failure)));
                                    return null;
                                }))
                .thenApply(all -> groups);
    }

    /** A redrive's group also goes with its queue. Without it, a redrive here would send the old letters again. */
    static CompletableFuture<List<String>> matching(
            LinkServices services, String link, String pattern, List<String> ids) {
        List<String> names = ids.stream().flatMap(RedriveGroups::withShareGroup).toList();
        return services.matching(link, pattern, names)
                .thenApply(Set::copyOf)
                .thenApply(matched -> ids.stream()
                        .filter(id -> RedriveGroups.withShareGroup(id).anyMatch(matched::contains))
                        .toList());
    }

    /** Whether the group has members at the source. */
    boolean isActive(String id) {
        ListGroupsResponse.Group group = listed.get(id);
        return group != null && !INACTIVE.contains(group.groupState());
    }

    /** Returns the topics that the matching groups need. */
    GroupTopics topics(SourceView source) {
        Map<String, Set<String>> committed = new HashMap<>();
        commits.keySet().forEach(id -> committed.put(id, topicsOf(id, source)));
        committed.keySet().removeIf(ReturnProgress::isKeptIn);
        return new GroupTopics(committed, listed.keySet(), new HashSet<>(source.names()));
    }

    /** Returns the topics in which a group has an offset, or a start in a partition that exists. */
    Set<String> topicsOf(String id, SourceView source) {
        Set<String> topics = new HashSet<>();
        commits.getOrDefault(id, List.of()).forEach(commit -> topics.add(commit.topic()));
        starts.getOrDefault(id, Map.of()).forEach((name, runs) -> {
            if (runs.coversAny(source.partitions(name))) {
                topics.add(name);
            }
        });
        return topics;
    }

    private List<String> withOffsets(SourceConnection broker, ListGroupsResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw SourceException.ofCode(response.errorCode(), "list the groups", "DESCRIBE on the groups");
        }
        response.groups().forEach(group -> listed.put(group.groupId(), group));
        response.groups().stream()
                .filter(group -> group.protocolType().equals("share"))
                .forEach(group -> shareGroups.put(group.groupId(), broker));
        return response.groups().stream()
                .filter(group -> !group.protocolType().equals("share"))
                .map(ListGroupsResponse.Group::groupId)
                .toList();
    }

    private CompletableFuture<Void> fetch(SourceConnection broker, Deque<String> left) {
        if (left.isEmpty()) {
            return Futures.done();
        }
        String first = left.getFirst();
        return broker.call(
                        OffsetFetchResponse.class,
                        ApiKey.OFFSET_FETCH,
                        HIGHEST_FETCH_VERSION,
                        version -> request(version, left))
                .thenCompose(response -> {
                    if (response.groups().isEmpty()) {
                        take(first, response);
                    }
                    response.groups().forEach(this::take);
                    return fetch(broker, left);
                });
    }

    private OffsetFetchRequest request(int version, Deque<String> left) {
        OffsetFetchRequest.Builder request =
                OffsetFetchRequest.builder().requireStable(requireStable).startsAsRuns(takesStarts);
        if (version < FIRST_VERSION_WITH_MANY_GROUPS) {
            return request.groupId(left.removeFirst()).topics(null).build();
        }
        List<OffsetFetchRequest.Group> groups = new ArrayList<>();
        while (groups.size() < GROUPS_PER_REQUEST && !left.isEmpty()) {
            groups.add(OffsetFetchRequest.Group.builder()
                    .groupId(left.removeFirst())
                    .topics(null)
                    .build());
        }
        return request.groups(groups).build();
    }

    private void take(String group, OffsetFetchResponse response) {
        check(group, response.errorCode());
        response.topics().forEach(topic -> takeStarts(group, topic.name(), topic.starts()));
        response.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> take(
                                group,
                                topic.name(),
                                each.partitionIndex(),
                                each.committedOffset(),
                                each.metadata(),
                                each.errorCode())));
    }

    private void take(OffsetFetchResponse.Group group) {
        check(group.groupId(), group.errorCode());
        group.topics().forEach(topic -> takeStarts(group.groupId(), topic.name(), topic.starts()));
        group.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> take(
                                group.groupId(),
                                topic.name(),
                                each.partitionIndex(),
                                each.committedOffset(),
                                each.metadata(),
                                each.errorCode())));
    }

    private void take(
            String group, String topic, int partition, long offset, @Nullable String metadata, short errorCode) {
        boolean unstable = errorCode == ErrorCode.UNSTABLE_OFFSET_COMMIT.code();
        if (unstable || (errorCode == ErrorCode.NONE.code() && offset >= 0)) {
            commits.computeIfAbsent(group, first -> new ArrayList<>())
                    .add(new Commit(topic, partition, offset, Objects.requireNonNullElse(metadata, ""), !unstable));
        } else {
            check(group, errorCode);
        }
    }

    private void takeStarts(String group, String topic, List<Long> packed) {
        if (!packed.isEmpty()) {
            starts.computeIfAbsent(group, first -> new TreeMap<>())
                    .put(topic, distinctStarts.computeIfAbsent(new StartRuns(packed), first -> first));
        }
    }

    private void check(String group, short errorCode) {
        if (errorCode != ErrorCode.NONE.code() && errorCode != ErrorCode.GROUP_ID_NOT_FOUND.code()) {
            failures.put(
                    group,
                    SourceException.ofCode(errorCode, "read the offsets of group " + group, "DESCRIBE on the group"));
        }
    }
}
