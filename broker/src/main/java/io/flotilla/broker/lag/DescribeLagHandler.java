package io.flotilla.broker.lag;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupActivity;
import io.flotilla.broker.lag.CommitReader.Scope;
import io.flotilla.broker.lag.LagReport.PartitionLag;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeLagRequest;
import io.flotilla.wire.message.DescribeLagResponse;
import io.flotilla.wire.message.DescribeLagResponse.Partition;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** DescribeLag (32180), for Flotilla's commands: the lag of groups that this broker coordinates, measured as for the metrics. */
public final class DescribeLagHandler implements Handler<DescribeLagRequest, DescribeLagResponse> {
    private final CommitReader reader;
    private final LagProbe probe;
    private final ClusterView view;
    private final Clock clock;

    public DescribeLagHandler(CommitReader reader, LagProbe probe, ClusterView view, Clock clock) {
        this.reader = reader;
        this.probe = probe;
        this.view = view;
        this.clock = clock;
    }

    /** The handler checks the topics. */
    @Override
    public Access<DescribeLagRequest, DescribeLagResponse> access() {
        return Access.require((permissions, request) -> request.groupIds().stream()
                        .allMatch(group -> permissions.check(Operation.DESCRIBE, ResourceType.GROUP, group))
                ? ErrorCode.NONE
                : ResourceType.GROUP.denial());
    }

    @Override
    public CompletableFuture<DescribeLagResponse> handle(RequestContext context, DescribeLagRequest request) {
        Predicate<Commit> wanted =
                commit -> (request.topic().isEmpty() || request.topic().equals(commit.topic()))
                        && context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, commit.topic());
        CompletableFuture<DescribeLagResponse> response =
                request.ofOthers() ? describeOthers(context, request, wanted) : describeNamed(request, wanted);
        return response.exceptionally(failure -> error(context, request, CoordinatorException.errorOf(failure), ""));
    }

    private CompletableFuture<DescribeLagResponse> describeNamed(DescribeLagRequest request, Predicate<Commit> wanted) {
        LagProbe.Round round = probe.forCommand();
        List<Partition> partitions = new ArrayList<>();
        return reader.read(request.groupIds().stream().distinct().toList(), Scope.SUBSCRIBED_TOPICS, slice -> {
                    List<Commit> commits = slice.stream().filter(wanted).toList();
                    return round.measure(commits).thenAccept(lags -> add(commits, lags, partitions));
                })
                .thenApply(done ->
                        DescribeLagResponse.builder().partitions(partitions).build());
    }

    /** A command decides by this answer whether it may delete records, so a partial one is an error. */
    private CompletableFuture<DescribeLagResponse> describeOthers(
            RequestContext context, DescribeLagRequest request, Predicate<Commit> wanted) {
        if (ReaderSurvey.lacksLeader(view, TopicNames.CONSUMER_OFFSETS)) {
            return CompletableFuture.completedFuture(error(context, request, ErrorCode.COORDINATOR_NOT_AVAILABLE, ""));
        }
        return furthestBehind(Set.copyOf(request.groupIds()), wanted)
                .thenCompose(commits -> probe.forCommand().measure(commits).thenApply(lags -> {
                    List<Partition> partitions = new ArrayList<>();
                    add(commits, lags, partitions);
                    return partitions.size() < commits.size()
                            ? error(context, request, ErrorCode.LEADER_NOT_AVAILABLE, "")
                            : DescribeLagResponse.builder()
                                    .partitions(partitions)
                                    .ofOthers(true)
                                    .build();
                }));
    }

    /** Returns each partition's lowest commit, without its group's id. */
    private CompletableFuture<List<Commit>> furthestBehind(Set<String> except, Predicate<Commit> wanted) {
        Map<PartitionId, Commit> lowest = new LinkedHashMap<>();
        return reader.list()
                .thenApply(groups -> groups.stream()
                        .map(GroupActivity::groupId)
                        .filter(id -> !except.contains(id) && CommitReader.isApplication(id))
                        .toList())
                .thenCompose(ids -> reader.read(ids, Scope.COMMITS, slice -> {
                    slice.stream()
                            .filter(commit -> commit.position().shareGroup().isEmpty() && wanted.test(commit))
                            .forEach(commit -> lowest.merge(
                                    commit.position().partition(),
                                    new Commit("", commit.topic(), commit.position(), 0),
                                    (a, b) -> a.position().offset()
                                                    <= b.position().offset()
                                            ? a
                                            : b));
                    return Futures.done();
                }))
                .thenApply(done -> List.copyOf(lowest.values()));
    }

    private void add(List<Commit> commits, Map<Position, Lag> lags, List<Partition> partitions) {
        for (Commit commit : commits) {
            Lag lag = lags.get(commit.position());
            if (lag != null) {
                partitions.add(describe(commit, lag));
            }
        }
    }

    private Partition describe(Commit commit, Lag lag) {
        PartitionLag unread = PartitionLag.of(commit, lag, clock.millis());
        return Partition.builder()
                .groupId(commit.group())
                .topic(commit.topic())
                .partition(unread.partition())
                .offset(commit.position().offset())
                .firstOffset(lag.extent().firstOffset())
                .startOffset(lag.extent().startOffset())
                .stableOffset(lag.extent().stableOffset())
                .endOffset(lag.extent().endOffset())
                .records(unread.records())
                .ageMs(unread.ageMs())
                .build();
    }
}
