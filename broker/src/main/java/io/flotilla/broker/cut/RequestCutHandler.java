package io.flotilla.broker.cut;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RequestCutResponse;
import io.flotilla.wire.message.RequestCutResponse.Mark;
import io.flotilla.wire.message.RequestCutResponse.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** RequestCut: gives a mirror link the part of a new cut that its user may describe. */
public final class RequestCutHandler implements Handler<RequestCutRequest, RequestCutResponse> {
    private final RequestedCuts cuts;
    private final Executor worker;

    /** @param worker builds the responses, which may have millions of offsets */
    public RequestCutHandler(RequestedCuts cuts, Executor worker) {
        this.cuts = cuts;
        this.worker = worker;
    }

    @Override
    public Access<RequestCutRequest, RequestCutResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<RequestCutResponse> handle(RequestContext context, RequestCutRequest request) {
        Permissions rights = context.permissions();
        Predicate<String> mayKnow = topic -> rights.has(Operation.DESCRIBE, ResourceType.TOPIC, topic);
        return cuts.request(request.withOffsets())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Futures.cause(failure) instanceof VoidCutException why
                                ? new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, why.describe(mayKnow))
                                : failure))
                .thenApplyAsync(
                        cut -> {
                            List<Topic> topics = CutScope.copyable(cut.image())
                                    .map(topic -> mayKnow.test(topic.name())
                                            ? describe(cut, topic)
                                            : new Topic(topic.id(), null, List.of()))
                                    .toList();
                            PackedOffsets offsets =
                                    request.withOffsets() ? offsets(cut, topics, rights) : PackedOffsets.NONE;
                            return RequestCutResponse.builder()
                                    .topics(topics)
                                    .offsets(offsets.bytes())
                                    .build();
                        },
                        worker);
    }

    private static Topic describe(TakenCut cut, TopicInfo topic) {
        List<Mark> marks = cut.marks().getOrDefault(topic.id(), List.of()).stream()
                .map(mark -> new Mark(mark.startOffset(), mark.stableOffset(), mark.endOffset(), mark.term()))
                .toList();
        return new Topic(topic.id(), topic.name(), marks);
    }

    private static PackedOffsets offsets(TakenCut cut, List<Topic> topics, Permissions rights) {
        Set<UUID> marked = topics.stream()
                .filter(topic -> !topic.marks().isEmpty())
                .map(Topic::topicId)
                .collect(Collectors.toSet());
        Map<String, Boolean> mayKnow = new HashMap<>();
        PackedOffsets.Packer packer = new PackedOffsets.Packer();
        for (PackedOffsets offsets : cut.offsets()) {
            offsets.forEach((group, topicId, partition, offset, metadata, shared) -> {
                if (marked.contains(topicId)
                        && mayKnow.computeIfAbsent(
                                group, id -> rights.has(Operation.DESCRIBE, ResourceType.GROUP, id))) {
                    packer.visit(group, topicId, partition, offset, metadata, shared);
                }
            });
        }
        return packer.pack();
    }
}
