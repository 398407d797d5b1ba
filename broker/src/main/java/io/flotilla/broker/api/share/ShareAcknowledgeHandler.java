package io.flotilla.broker.api.share;

import io.flotilla.broker.api.share.ShareSessions.Member;
import io.flotilla.broker.api.share.ShareSessions.Session;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.share.AcknowledgeResult;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareAcknowledgeResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * ShareAcknowledge (79), versions 1 and 2: applies a member's acknowledgements, and answers once they are committed. Version 2 adds
 * renewals (KIP-1222).
 */
public final class ShareAcknowledgeHandler implements Handler<ShareAcknowledgeRequest, ShareAcknowledgeResponse> {
    private final ShareRequests requests;

    public ShareAcknowledgeHandler(ShareRequests requests) {
        this.requests = requests;
    }

    @Override
    public Access<ShareAcknowledgeRequest, ShareAcknowledgeResponse> access() {
        return ShareRequests.access(ShareAcknowledgeRequest::groupId);
    }

    @Override
    public CompletableFuture<ShareAcknowledgeResponse> handle(RequestContext context, ShareAcknowledgeRequest request) {
        int epoch = request.shareSessionEpoch();
        Member member = requests.member(request.groupId(), request.memberId(), epoch);
        Session session = requests.sessions().advance(member, context.connectionId(), epoch, List.of(), List.of());
        var acknowledged = requests.acknowledge(context, member, batches(request), request.isRenewAck());
        if (epoch == ShareSessions.CLOSING_EPOCH) {
            requests.sessions().close(session);
        }
        return acknowledged.thenApply(results -> respond(context, member, results));
    }

    private static Map<PartitionId, List<AcknowledgementBatch>> batches(ShareAcknowledgeRequest request) {
        Map<PartitionId, List<AcknowledgementBatch>> batches = new LinkedHashMap<>();
        for (ShareAcknowledgeRequest.Topic topic : request.topics()) {
            for (ShareAcknowledgeRequest.Partition partition : topic.partitions()) {
                List<AcknowledgementBatch> own = batches.computeIfAbsent(
                        new PartitionId(topic.topicId(), partition.partitionIndex()), id -> new ArrayList<>());
                for (ShareAcknowledgeRequest.AcknowledgementBatch batch : partition.acknowledgementBatches()) {
                    own.add(new AcknowledgementBatch(
                            batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
                }
            }
        }
        return batches;
    }

    private ShareAcknowledgeResponse respond(
            RequestContext context, Member member, Map<PartitionId, AcknowledgeResult> results) {
        LeaderHints hints = new LeaderHints(requests.replicas(), context.listener());
        Map<UUID, List<ShareAcknowledgeResponse.Partition>> topics = new LinkedHashMap<>();
        results.forEach((id, result) -> topics.computeIfAbsent(id.topicId(), topic -> new ArrayList<>())
                .add(new ShareAcknowledgeResponse.Partition(
                        id.partition(),
                        result.error().code(),
                        result.message(),
                        hints.leader(id, result.error(), ShareAcknowledgeResponse.Leader::new))));
        return ShareAcknowledgeResponse.builder()
                .acquisitionLockTimeoutMs(requests.partitions().lockDurationMs(member.groupId()))
                .responses(topics.entrySet().stream()
                        .map(topic -> new ShareAcknowledgeResponse.Topic(topic.getKey(), topic.getValue()))
                        .toList())
                .nodeEndpoints(hints.endpoints((broker, address) -> new ShareAcknowledgeResponse.NodeEndpoint(
                        broker.id(), address.host(), address.port(), broker.rack())))
                .build();
    }
}
