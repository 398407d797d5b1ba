package io.flotilla.broker.lag;

import io.flotilla.broker.clients.Application;
import io.flotilla.broker.clients.FetchPositions;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupActivity;
import io.flotilla.broker.lag.CommitReader.Scope;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse;
import io.flotilla.wire.message.ListReadersResponse.Reader;
import io.flotilla.wire.message.RedriveGroups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** ListReaders, between brokers: where the groups that this broker coordinates stand in partitions whose records are about to expire, or where the readers without a group stand. */
public final class ListReadersHandler implements Handler<ListReadersRequest, ListReadersResponse> {
    /** A group without members stays active for this long: an application that is down is the most likely to miss records. */
    private static final long ACTIVE_MS = TimeUnit.DAYS.toMillis(7);

    /** Bounds a response. Holders come first. */
    private static final int MAX_READERS = 20_000;

    private final CommitReader reader;
    private final TopicUsage usage;
    private final FetchPositions fetches;
    private final Clock clock;

    public ListReadersHandler(CommitReader reader, TopicUsage usage, Clock clock) {
        this.usage = usage;
        this.fetches = usage.positions();
        this.reader = reader;
        this.clock = clock;
    }

    @Override
    public Access<ListReadersRequest, ListReadersResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<ListReadersResponse> handle(RequestContext context, ListReadersRequest request) {
        if (request.wantsFetchers()) {
            return CompletableFuture.completedFuture(listFetchers(request));
        }
        Set<String> holders = new HashSet<>(request.holders());
        Map<PartitionId, Long> due = new HashMap<>();
        request.partitions()
                .forEach(each -> due.put(new PartitionId(each.topicId(), each.partition()), each.dueOffset()));
        List<Reader> readers = new ArrayList<>();
        Predicate<Commit> matters = commit -> {
            Long dueOffset = due.get(commit.position().partition());
            return dueOffset != null
                    && (holders.contains(commit.group()) || commit.position().offset() < dueOffset);
        };
        Scope scope = request.wantsUncommitted() ? Scope.SUBSCRIBED_TOPICS : Scope.COMMITS;
        return reader.list()
                .thenCompose(groups -> reader.read(holdersAndActive(groups, holders), scope, commits -> {
                    commits.stream()
                            .filter(matters)
                            .limit(MAX_READERS - readers.size())
                            .forEachOrdered(commit -> readers.add(describe(commit)));
                    return Futures.done();
                }))
                .thenCompose(done ->
                        request.wantsUncommitted() ? hasGroupless(request) : CompletableFuture.completedFuture(false))
                .thenApply(groupless -> ListReadersResponse.builder()
                        .readers(readers)
                        .hasGroupless(groupless)
                        .build())
                .exceptionally(failure -> error(context, request, CoordinatorException.errorOf(failure), ""));
    }

    /** A person who has looked at a topic and left is no reader. */
    private CompletableFuture<Boolean> hasGroupless(ListReadersRequest request) {
        Set<UUID> topics = request.partitions().stream()
                .map(ListReadersRequest.Partition::topicId)
                .collect(Collectors.toSet());
        boolean regular = GrouplessReader.merge(fetches.fetchers()).stream()
                .anyMatch(each -> each.regular() && topics.contains(each.topicId()));
        return regular ? CompletableFuture.completedFuture(true) : usage.hasConnectedFetcher(topics);
    }

    private ListReadersResponse listFetchers(ListReadersRequest request) {
        request.groupClients()
                .forEach(each -> fetches.usedGroup(new Application(each.user(), each.client()), each.ageMs()));
        return ListReadersResponse.builder()
                .groupClients(fetches.groupClients())
                .fetchers(fetches.fetchers())
                .build();
    }

    private List<String> holdersAndActive(List<GroupActivity> groups, Set<String> holders) {
        return groups.stream()
                .filter(group -> holders.contains(group.groupId()) || isActive(group))
                .map(GroupActivity::groupId)
                .sorted(Comparator.comparing(id -> !holders.contains(id)))
                .toList();
    }

    private boolean isActive(GroupActivity group) {
        boolean unknown = group.lastUsedMs() <= 0;
        return (unknown || group.lastUsedMs() > clock.millis() - ACTIVE_MS) && !RedriveGroups.includes(group.groupId());
    }

    private static Reader describe(Commit commit) {
        PartitionId partition = commit.position().partition();
        return new Reader(
                commit.group(),
                partition.topicId(),
                partition.partition(),
                commit.position().offset());
    }
}
