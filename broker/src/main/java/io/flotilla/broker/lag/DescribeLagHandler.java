package io.flotilla.broker.lag;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lag.CommitReader.Scope;
import io.flotilla.broker.lag.LagReport.PartitionLag;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** DescribeLag (32180), for Flotilla's commands: the lag of groups that this broker coordinates, measured as for the metrics. */
public final class DescribeLagHandler implements Handler<DescribeLagRequest, DescribeLagResponse> {
    private final CommitReader reader;
    private final LagProbe probe;
    private final Clock clock;

    public DescribeLagHandler(CommitReader reader, LagProbe probe, Clock clock) {
        this.reader = reader;
        this.probe = probe;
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
        LagProbe.Round round = probe.forCommand();
        List<Partition> partitions = new ArrayList<>();
        return reader.read(request.groupIds().stream().distinct().toList(), Scope.SUBSCRIBED_TOPICS, slice -> {
                    List<Commit> commits = slice.stream().filter(wanted).toList();
                    return round.measure(commits).thenAccept(lags -> add(commits, lags, partitions));
                })
                .thenApply(done ->
                        DescribeLagResponse.builder().partitions(partitions).build())
                .exceptionally(failure -> error(context, request, CoordinatorException.errorOf(failure), ""));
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
