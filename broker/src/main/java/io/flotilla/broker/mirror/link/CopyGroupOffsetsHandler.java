package io.flotilla.broker.mirror.link;

import io.flotilla.broker.api.group.GroupCalls;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.share.ShareGroups;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.CopyGroupOffsetsResponse;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** CopyGroupOffsets (32083), between brokers: stores the offsets that a mirror link read at its source, and applies a failover's choice. */
@NullMarked
public final class CopyGroupOffsetsHandler implements Handler<CopyGroupOffsetsRequest, CopyGroupOffsetsResponse> {
    private final GroupCoordinators groups;
    private final ShareCoordinators queues;
    private final MetadataCache metadata;

    public CopyGroupOffsetsHandler(GroupCoordinators groups, ShareCoordinators queues, MetadataCache metadata) {
        this.queues = queues;
        this.metadata = metadata;
        this.groups = groups;
    }

    @Override
    public Access<CopyGroupOffsetsRequest, CopyGroupOffsetsResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<CopyGroupOffsetsResponse> handle(RequestContext context, CopyGroupOffsetsRequest request) {
        List<CompletableFuture<Result>> results = request.groups().stream()
                .map(group -> GroupCalls.part(
                        groups.submit(group.groupId(), machine -> copy(machine, request.round(), group)),
                        result -> result,
                        error -> new Result(group.groupId(), error, false)))
                .toList();
        CompletableFuture<List<Integer>> rewound = rewind(request);
        CompletableFuture<List<Integer>> advanced = advance(request);
        return Futures.all(results)
                .thenApply(all -> CopyGroupOffsetsResponse.builder()
                        .groupErrors(all.stream()
                                .map(result -> result.error().code())
                                .toList())
                        .aheadGroups(all.stream()
                                .filter(Result::ahead)
                                .map(Result::groupId)
                                .toList()))
                .thenCombine(rewound, CopyGroupOffsetsResponse.Builder::rewound)
                .thenCombine(
                        advanced, (response, done) -> response.advanced(done).build());
    }

    /** Returns the partitions of the offsets topic in which this broker has rewound every group. */
    private CompletableFuture<List<Integer>> rewind(CopyGroupOffsetsRequest request) {
        Map<UUID, List<Long>> logStarts = new HashMap<>();
        request.rewinds().forEach(mirror -> logStarts.put(mirror.topicId(), mirror.logStarts()));
        return logStarts.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : inEachPartition(GroupCoordinators.TOPIC, partition -> rewind(partition, request.round(), logStarts));
    }

    /** Returns the partitions of the share state topic in which this broker has given every queue its newest state. */
    private CompletableFuture<List<Integer>> advance(CopyGroupOffsetsRequest request) {
        Set<UUID> mirrors = Set.copyOf(request.newestQueues());
        return mirrors.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : inEachPartition(ShareCoordinators.TOPIC, partition -> advance(partition, request.round(), mirrors));
    }

    /** Returns the partitions in which the work succeeds. It fails in those that this broker does not lead. */
    private CompletableFuture<List<Integer>> inEachPartition(
            String name, Function<PartitionId, CompletableFuture<?>> work) {
        TopicInfo topic = metadata.image().topic(name);
        if (topic == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        return Futures.gather(
                        IntStream.range(0, topic.partitions()).boxed().toList(),
                        partition -> work.apply(new PartitionId(topic.id(), partition))
                                .handle((done, failure) -> failure == null ? List.of(partition) : List.<Integer>of()))
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    private CompletableFuture<?> advance(PartitionId partition, long round, Set<UUID> mirrors) {
        return queues.read(partition, machine -> Outcome.read(machine.groupsIn(mirrors)))
                .thenCompose(ids -> Futures.gather(
                        ids, id -> queues.submit(id, machine -> machine.chooseNewest(id, round, mirrors))));
    }

    /** Takes one command for each group, so that no batch outgrows those of the rounds. */
    private CompletableFuture<?> rewind(PartitionId partition, long round, Map<UUID, List<Long>> logStarts) {
        return groups.read(
                        partition,
                        machine -> Outcome.read(machine.failoverRewinds().groupsIn(logStarts.keySet())))
                .thenCompose(ids -> Futures.gather(
                        ids,
                        id -> groups.submit(
                                id, machine -> machine.failoverRewinds().rewind(id, round, logStarts))));
    }

    private record Result(String groupId, ErrorCode error, boolean ahead) {}

    private static Outcome<Result> copy(GroupMachine machine, long round, CopyGroupOffsetsRequest.Group group) {
        Outcome<ErrorCode> copy = group.share()
                ? machine.type(ShareGroups.class).createCopy(group.groupId())
                : machine.copyOffsets(round, group);
        return Outcome.ofMany(
                copy.records(), new Result(group.groupId(), copy.response(), machine.isAheadAtSource(group)));
    }

    @Override
    public CopyGroupOffsetsResponse error(
            RequestContext context, CopyGroupOffsetsRequest request, ErrorCode error, String message) {
        return new CopyGroupOffsetsResponse(
                error.code(),
                Collections.nCopies(request.groups().size(), error.code()),
                List.of(),
                List.of(),
                List.of());
    }
}
