package io.flotilla.broker.api.share;

import io.flotilla.broker.api.data.WaitingFetches;
import io.flotilla.broker.api.share.ShareSessions.Member;
import io.flotilla.broker.api.share.ShareSessions.Session;
import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.share.AcknowledgeResult;
import io.flotilla.broker.share.Acquired;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * ShareFetch (78), versions 1 and 2: applies a member's acknowledgements and locks records for it, on the partitions' leader. Version 2
 * adds the record-limit mode (KIP-1206) and renewals (KIP-1222). BatchSize is only a hint for cutting the acquired ranges, and is ignored.
 */
public final class ShareFetchHandler implements Handler<ShareFetchRequest, ShareFetchResponse> {
    private static final int MAX_WAIT_MS = 60_000;
    private static final byte BATCH_OPTIMIZED = 0;
    private static final byte RECORD_LIMIT = 1;

    private final ShareRequests requests;
    private final WaitingFetches waiting;
    private final int fetchMaxBytes;
    private final Quotas quotas;
    private final Clock clock;

    /** {@code fetchMaxBytes} limits one response, save that one batch may exceed it. */
    public ShareFetchHandler(
            ShareRequests requests, WaitingFetches waiting, int fetchMaxBytes, Quotas quotas, Clock clock) {
        this.requests = requests;
        this.waiting = waiting;
        this.fetchMaxBytes = fetchMaxBytes;
        this.quotas = quotas;
        this.clock = clock;
    }

    @Override
    public Access<ShareFetchRequest, ShareFetchResponse> access() {
        return ShareRequests.access(ShareFetchRequest::groupId);
    }

    @Override
    public CompletableFuture<ShareFetchResponse> handle(RequestContext context, ShareFetchRequest request) {
        int epoch = request.shareSessionEpoch();
        Member member = requests.member(request.groupId(), request.memberId(), epoch);
        Map<PartitionId, List<AcknowledgementBatch>> batches = batches(request);
        List<PartitionId> named = List.copyOf(batches.keySet());
        batches.values().removeIf(List::isEmpty);
        check(request, !batches.isEmpty());
        Session session;
        try {
            session = epoch == ShareSessions.OPENING_EPOCH
                    ? requests.sessions().open(member, context.connectionId(), named)
                    : requests.sessions().advance(member, context.connectionId(), epoch, named, forgotten(request));
        } catch (ApiException refusal) {
            return refuse(context, request, refusal);
        }
        var acknowledged = requests.acknowledge(context, member, batches, request.isRenewAck());
        if (epoch == ShareSessions.CLOSING_EPOCH) {
            requests.sessions().close(session);
            return acknowledged.thenApply(results -> respond(context, request, member, results, Map.of()));
        }
        verifyAdded(context, session);
        if (request.isRenewAck()) {
            return acknowledged.thenApply(results -> respond(context, request, member, results, Map.of()));
        }
        if (context.maxFetchBytes().isExhausted()) {
            return acknowledged.thenApply(results ->
                    respond(context, request, member, results, Map.of()).withThrottleTimeMs(FetchMemory.THROTTLE_MS));
        }
        return waiting.run(
                context.maxFetchBytes(),
                WaitingFetches.heapBytes(session.partitions().size(), heapBytes(request)),
                waitMs(context, request),
                waitMs -> new ShareFetch(context, requests, session, limits(context, request, waitMs))
                        .run(acknowledged)
                        .thenApply(outcomes -> respond(context, request, member, acknowledged.join(), outcomes)),
                ShareFetchHandler::isEmpty);
    }

    private static boolean isEmpty(ShareFetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(answer -> answer.acquiredRecords().isEmpty() && answer.errorCode() == ErrorCode.NONE.code());
    }

    private static long heapBytes(ShareFetchRequest request) {
        long elements = 0;
        long bytes = 2L * Objects.toString(request.groupId(), "").length();
        for (var topic : request.topics()) {
            elements += 2L + topic.partitions().size();
            for (var partition : topic.partitions()) {
                for (var batch : partition.acknowledgementBatches()) {
                    elements += 2;
                    bytes += (long) Integer.BYTES * batch.acknowledgeTypes().size();
                }
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            elements += 2L + topic.partitions().size();
        }
        return bytes + WaitingFetches.ELEMENT_BYTES * elements;
    }

    @Override
    public void disconnected(long connectionId) {
        requests.sessions().disconnected(connectionId);
    }

    private static void check(ShareFetchRequest request, boolean acknowledges) {
        if (acknowledges && request.shareSessionEpoch() == ShareSessions.OPENING_EPOCH) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "The first request of a share session cannot acknowledge");
        }
        if (request.shareAcquireMode() != BATCH_OPTIMIZED && request.shareAcquireMode() != RECORD_LIMIT) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "ShareAcquireMode must be 0 or 1");
        }
        if (request.isRenewAck()
                && (request.maxWaitMs() | request.minBytes() | request.maxBytes() | request.maxRecords()) != 0) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "With IsRenewAck, MaxWaitMs, MinBytes, MaxBytes and MaxRecords must be 0");
        }
    }

    /** A client that finds no free session asks again at once, so it gets that answer only after its wait. */
    private CompletableFuture<ShareFetchResponse> refuse(
            RequestContext context, ShareFetchRequest request, ApiException refusal) {
        if (refusal.error() != ErrorCode.SHARE_SESSION_LIMIT_REACHED) {
            throw refusal;
        }
        return waiting.run(
                context.maxFetchBytes(),
                WaitingFetches.heapBytes(0, heapBytes(request)),
                waitMs(context, request),
                waitMs -> {
                    CompletableFuture<ShareFetchResponse> later = new CompletableFuture<>();
                    context.loop().schedule(() -> later.completeExceptionally(refusal), waitMs);
                    return later;
                },
                ShareFetchHandler::isEmpty);
    }

    private void verifyAdded(RequestContext context, Session session) {
        for (PartitionId id : session.added()) {
            ReplicaView replica = requests.find(context, id).replica();
            if (replica != null) {
                replica.clientLoop(SharePartitions.class)
                        .execute(() -> requests.partitions()
                                .verify(replica, session.member().groupId()));
            }
        }
    }

    private ShareFetch.Limits limits(RequestContext context, ShareFetchRequest request, int waitMs) {
        // A client over its quota gets no records, only the time to pause.
        int maxBytes = Math.min(
                Math.max(
                        0,
                        Math.min(
                                request.maxBytes(),
                                Math.min(fetchMaxBytes, context.maxFetchBytes().getAsInt()))),
                quotas.fetchBytes(context.principal(), context.clientId(), context.connectionId()));
        return new ShareFetch.Limits(
                request.maxRecords(),
                request.shareAcquireMode() == RECORD_LIMIT,
                Math.min(request.minBytes(), maxBytes),
                maxBytes,
                waitMs);
    }

    private static int waitMs(RequestContext context, ShareFetchRequest request) {
        return Math.max(0, Math.max(0, Math.min(request.maxWaitMs(), MAX_WAIT_MS)) - context.waitedMs());
    }

    private static Map<PartitionId, List<AcknowledgementBatch>> batches(ShareFetchRequest request) {
        Map<PartitionId, List<AcknowledgementBatch>> batches = new LinkedHashMap<>();
        for (ShareFetchRequest.Topic topic : request.topics()) {
            for (ShareFetchRequest.Partition partition : topic.partitions()) {
                List<AcknowledgementBatch> own = batches.computeIfAbsent(
                        new PartitionId(topic.topicId(), partition.partitionIndex()), id -> new ArrayList<>());
                for (ShareFetchRequest.AcknowledgementBatch batch : partition.acknowledgementBatches()) {
                    own.add(new AcknowledgementBatch(
                            batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
                }
            }
        }
        return batches;
    }

    private static List<PartitionId> forgotten(ShareFetchRequest request) {
        return request.forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream().map(index -> new PartitionId(topic.topicId(), index)))
                .toList();
    }

    /** Lists all partitions in a session's first response, and later only those with news. */
    private ShareFetchResponse respond(
            RequestContext context,
            ShareFetchRequest request,
            Member member,
            Map<PartitionId, AcknowledgeResult> acknowledged,
            Map<PartitionId, Acquired> outcomes) {
        count(context.usage(), outcomes);
        Map<PartitionId, Acquired> listed = new LinkedHashMap<>(outcomes);
        if (request.shareSessionEpoch() != ShareSessions.OPENING_EPOCH) {
            listed.values().removeIf(outcome -> outcome instanceof Acquired.Later);
        }
        acknowledged.keySet().forEach(id -> listed.putIfAbsent(id, Acquired.Later.WAITING));
        LeaderHints hints = new LeaderHints(requests.replicas(), context.listener());
        Map<UUID, List<ShareFetchResponse.Partition>> topics = new LinkedHashMap<>();
        listed.forEach((id, outcome) -> topics.computeIfAbsent(id.topicId(), topic -> new ArrayList<>())
                .add(answer(id, outcome, acknowledged.getOrDefault(id, AcknowledgeResult.OK), hints)));
        return ShareFetchResponse.builder()
                .acquisitionLockTimeoutMs(requests.partitions().lockDurationMs(member.groupId()))
                .responses(topics.entrySet().stream()
                        .map(topic -> new ShareFetchResponse.Topic(topic.getKey(), topic.getValue()))
                        .toList())
                .nodeEndpoints(hints.endpoints((broker, address) -> new ShareFetchResponse.NodeEndpoint(
                        broker.id(), address.host(), address.port(), broker.rack())))
                .build();
    }

    private void count(ConnectionUsage usage, Map<PartitionId, Acquired> outcomes) {
        long now = clock.nanoTime();
        for (Map.Entry<PartitionId, Acquired> outcome : outcomes.entrySet()) {
            if (outcome.getValue() instanceof Acquired.Records records) {
                usage.read(outcome.getKey().topicId(), records.batches().readableBytes(), now);
            } else if (outcome.getValue() instanceof Acquired.Later) {
                usage.read(outcome.getKey().topicId(), 0, now);
            }
        }
    }

    private static ShareFetchResponse.Partition answer(
            PartitionId id, Acquired outcome, AcknowledgeResult acknowledged, LeaderHints hints) {
        ErrorCode error = outcome instanceof Acquired.Failed failed ? failed.error() : ErrorCode.NONE;
        ShareFetchResponse.Partition.Builder answer = ShareFetchResponse.Partition.builder()
                .partitionIndex(id.partition())
                .errorCode(error.code())
                .errorMessage(error == ErrorCode.NONE ? null : error.message())
                .acknowledgeErrorCode(acknowledged.error().code())
                .acknowledgeErrorMessage(acknowledged.message())
                .currentLeader(hints.leader(id, error, ShareFetchResponse.Leader::new))
                .records(Unpooled.EMPTY_BUFFER);
        if (outcome instanceof Acquired.Records records) {
            answer.records(records.batches()).acquiredRecords(records.ranges());
        }
        return answer.build();
    }
}
