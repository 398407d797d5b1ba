package io.flotilla.broker.lag;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lag.LagReport.PartitionLag;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeQueueRequest;
import io.flotilla.wire.message.DescribeQueueResponse;
import io.flotilla.wire.message.DescribeQueueResponse.Partition;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** DescribeQueue (32064), for Flotilla's commands: a share group's unfinished records by state, measured as for the metrics. */
public final class DescribeQueueHandler implements Handler<DescribeQueueRequest, DescribeQueueResponse> {
    private final CommitReader reader;
    private final LagProbe probe;
    private final Clock clock;

    public DescribeQueueHandler(CommitReader reader, LagProbe probe, Clock clock) {
        this.reader = reader;
        this.probe = probe;
        this.clock = clock;
    }

    /** The handler checks the topics. */
    @Override
    public Access<DescribeQueueRequest, DescribeQueueResponse> access() {
        return Access.resource(Operation.DESCRIBE, ResourceType.GROUP, DescribeQueueRequest::groupId);
    }

    @Override
    public CompletableFuture<DescribeQueueResponse> handle(RequestContext context, DescribeQueueRequest request) {
        return reader.readShareGroup(request.groupId())
                .thenApply(commits -> commits.stream()
                        .filter(commit ->
                                context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, commit.topic()))
                        .toList())
                .thenCompose(commits -> probe.forCommand().measure(commits).thenApply(lags -> response(commits, lags)))
                .exceptionally(failure -> error(context, request, CoordinatorException.errorOf(failure), ""));
    }

    private DescribeQueueResponse response(List<Commit> commits, Map<Position, Lag> lags) {
        List<Partition> partitions = new ArrayList<>();
        for (Commit commit : commits) {
            Lag lag = lags.get(commit.position());
            if (lag != null) {
                partitions.add(describe(commit.topic(), PartitionLag.of(commit, lag, clock.millis())));
            }
        }
        return DescribeQueueResponse.builder().partitions(partitions).build();
    }

    private static Partition describe(String topic, PartitionLag lag) {
        return Partition.builder()
                .topic(topic)
                .partition(lag.partition())
                .ready(lag.ready())
                .inFlight(lag.queue().inFlight())
                .backingOff(lag.queue().backingOff())
                .delayed(lag.queue().delayed())
                .undeliverable(lag.queue().undeliverable())
                .oldestAgeMs(lag.ageMs())
                .expiredLocks(lag.queue().expiredLocks())
                .locksFull(lag.queue().locksFull())
                .retentionTooShort(lag.queue().retentionTooShort())
                .build();
    }
}
