package io.flotilla.broker.api.share;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.api.share.ShareSessions.Member;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.internaltopic.FeatureGate;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.share.AcknowledgeResult;
import io.flotilla.broker.share.Acknowledgement;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the handlers of ShareFetch and ShareAcknowledge have in common. Thread-safe. */
public record ShareRequests(FeatureGate gate, Partitions replicas, SharePartitions partitions, ShareSessions sessions) {
    /** The length of a UUID, and Kafka's limit. */
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    /** Needs READ on the group. The handlers check READ on each topic, in every request, for only they know the session's topics. */
    static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> access(Function<Q, @Nullable String> groupId) {
        return Access.resource(
                Operation.READ, ResourceType.GROUP, request -> Objects.requireNonNullElse(groupId.apply(request), ""));
    }

    /** Returns the sender of a request, or throws the {@link ApiException} that refuses it. */
    Member member(@Nullable String groupId, @Nullable String memberId, int epoch) {
        if (epoch == ShareSessions.OPENING_EPOCH) {
            checkFeature();
        }
        if (groupId == null || groupId.isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "The group id must not be empty");
        }
        if (memberId == null || memberId.isEmpty() || memberId.length() > MAX_MEMBER_ID_LENGTH) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "The member id must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters");
        }
        return new Member(groupId, memberId);
    }

    private void checkFeature() {
        try {
            gate.check();
        } catch (CoordinatorException e) {
            throw new ApiException(e.error(), e.getMessage());
        }
    }

    /** Finds the local replica of a partition that the sender may read. */
    Partitions.Found find(RequestContext context, PartitionId id) {
        TopicInfo topic = replicas.image().topic(id.topicId());
        return Partitions.allows(context.permissions(), Operation.READ, topic, "", true)
                ? replicas.find(topic, true, id.partition())
                : new Partitions.Found(null, null, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    /** Passes acknowledgements to their partitions' loops at once. Completes on any thread, in the request's order. */
    CompletableFuture<Map<PartitionId, AcknowledgeResult>> acknowledge(
            RequestContext context,
            Member member,
            Map<PartitionId, List<AcknowledgementBatch>> batches,
            boolean mayRenew) {
        List<PartitionId> ids = List.copyOf(batches.keySet());
        return Futures.gather(
                        ids,
                        id -> acknowledge(find(context, id), member, batches.getOrDefault(id, List.of()), mayRenew))
                .thenApply(results -> {
                    Map<PartitionId, AcknowledgeResult> byPartition = new LinkedHashMap<>();
                    for (int i = 0; i < ids.size(); i++) {
                        byPartition.put(ids.get(i), results.get(i));
                    }
                    return byPartition;
                });
    }

    private CompletableFuture<AcknowledgeResult> acknowledge(
            Partitions.Found found, Member member, List<AcknowledgementBatch> batches, boolean mayRenew) {
        if (found.error() != ErrorCode.NONE || batches.isEmpty()) {
            return CompletableFuture.completedFuture(AcknowledgeResult.of(found.error()));
        }
        List<Acknowledgement> runs;
        try {
            runs = AcknowledgementBatch.parse(batches, mayRenew);
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(new AcknowledgeResult(e.error(), e.getMessage()));
        }
        return found.replica()
                .clientLoop(SharePartitions.class)
                .call(() -> partitions
                        .acknowledge(found.replica(), member.groupId(), member.memberId(), runs)
                        .toCompletableFuture());
    }
}
