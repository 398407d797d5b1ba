package io.flotilla.broker.api.data;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Fetch (1), versions 4 to 18: committed records, from any replica, up to its high watermark or, for {@code read_committed}, its
 * last stable offset. Sessions make repeated fetches small (KIP-227); version 11 sends consumers to a nearer replica (KIP-392), leader hints came with version 12, topic ids with
 * 13, addresses of leaders with 16.
 */
public final class FetchHandler implements Handler<FetchRequest, FetchResponse> {
    private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;
    private static final short FIRST_VERSION_WITH_ENDPOINTS = 16;

    /** A consumer that would wait longer asks again. One that has gone away is not noticed while its fetch waits. */
    private static final int MOST_WAIT_MS = 60_000;

    private final Partitions partitions;
    private final FetchSessions sessions;
    private final WaitingFetches waiting;
    private final NearestReplica nearest;
    private final Referrals referrals;
    private final int fetchMaxBytes;
    private final Quotas quotas;
    private final Clock clock;

    /** @param fetchMaxBytes {@code fetch.max.bytes}: limit of one response, save that one batch may exceed it */
    public FetchHandler(
            Partitions partitions,
            FetchSessions sessions,
            WaitingFetches waiting,
            NearestReplica nearest,
            int fetchMaxBytes,
            Quotas quotas,
            Clock clock) {
        this.partitions = partitions;
        this.sessions = sessions;
        this.waiting = waiting;
        this.nearest = nearest;
        this.referrals = new Referrals(clock);
        this.fetchMaxBytes = fetchMaxBytes;
        this.quotas = quotas;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<FetchResponse> handle(RequestContext context, FetchRequest request) {
        if (request.replicaId() >= 0 || request.replicaState().replicaId() >= 0) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "replicas are replicated by Raft, not by Fetch");
        }
        context.usage().fetchesFrom(request.rackId());
        boolean readCommitted = IsolationLevel.isReadCommitted(request.isolationLevel());
        FetchSessions.Opened found = sessions.open(
                request,
                context.apiVersion() >= FIRST_VERSION_WITH_TOPIC_IDS,
                context.principal(),
                context.connectionId());
        if (found instanceof FetchSessions.Opened.Session opened) {
            long heapBytes = WaitingFetches.heapBytes(opened.session().size(), heapBytes(request));
            if (context.maxFetchBytes().isExhausted() || waiting.mustThrottle(heapBytes)) {
                return CompletableFuture.completedFuture(throttled(opened));
            }
            // One batch is sent in any case, unless the client is over its quota: then it only learns how long to
            // pause.
            int maxBytes = Math.min(
                    Math.max(
                            1,
                            Math.min(
                                    request.maxBytes(),
                                    Math.min(
                                            fetchMaxBytes,
                                            context.maxFetchBytes().getAsInt()))),
                    quotas.fetchBytes(context.principal(), context.clientId(), context.connectionId()));
            NodeSet nearer = nearest.nearer(partitions.image(), request.rackId(), context.listener());
            int maxWaitMs = Math.min(request.maxWaitMs(), MOST_WAIT_MS) - context.waitedMs();
            FetchSession.Reader reader = new FetchSession.Reader(
                    context.requester(),
                    !request.rackId().isEmpty(),
                    nearest.isNear(partitions.image(), request.rackId()),
                    nearer,
                    readCommitted);
            int minBytes = Math.min(request.minBytes(), maxBytes);
            boolean waits = minBytes > 0 && opened.session().size() > 0;
            return waiting.run(
                    context.maxFetchBytes(),
                    heapBytes,
                    maxWaitMs,
                    waitMs -> fetch(context, opened, reader, new Fetch.Limits(minBytes, maxBytes, waitMs)),
                    waits ? FetchHandler::isEmpty : response -> false);
        }
        ErrorCode refused = ((FetchSessions.Opened.Refused) found).error();
        return CompletableFuture.completedFuture(error(context, request, refused, null));
    }

    private CompletableFuture<FetchResponse> fetch(
            RequestContext context,
            FetchSessions.Opened.Session opened,
            FetchSession.Reader reader,
            Fetch.Limits limits) {
        return new Fetch(context, partitions, referrals, opened.session(), reader, limits, clock)
                .run()
                .thenApply(nothing -> respond(context, opened, reader.readCommitted()))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        sessions.remove(opened.session());
                    }
                    sessions.close(opened.session());
                });
    }

    @Override
    public void disconnected(long connectionId) {
        sessions.removeImplicit(connectionId);
    }

    /** Kafka's response to a throttled fetch: no partitions, and no new session. The consumer pauses and fetches again. */
    private FetchResponse throttled(FetchSessions.Opened.Session opened) {
        sessions.close(opened.session());
        if (!opened.incremental() && opened.responseId() != FetchSessions.NO_SESSION) {
            sessions.remove(opened.session());
        }
        return FetchResponse.builder()
                .throttleTimeMs(FetchMemory.THROTTLE_MS)
                .sessionId(opened.incremental() ? opened.responseId() : FetchSessions.NO_SESSION)
                .build();
    }

    private static boolean isEmpty(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .noneMatch(answer -> isReadable(answer.records())
                        || answer.errorCode() != ErrorCode.NONE.code()
                        || answer.preferredReadReplica() >= 0);
    }

    private static long heapBytes(FetchRequest request) {
        long chars = request.rackId().length()
                + (request.clusterId() == null ? 0L : request.clusterId().length());
        long elements = 0;
        for (FetchRequest.Topic topic : request.topics()) {
            chars += topic.topic().length();
            elements += 2L + topic.partitions().size();
        }
        for (FetchRequest.ForgottenTopic topic : request.forgottenTopicsData()) {
            chars += topic.topic().length();
            elements += 2L + topic.partitions().size();
        }
        return 2 * chars + WaitingFetches.ELEMENT_BYTES * elements;
    }

    private FetchResponse respond(RequestContext context, FetchSessions.Opened.Session opened, boolean readCommitted) {
        List<FetchResponse.Topic> responses = new ArrayList<>();
        List<FetchResponse.Partition> withLeader = new ArrayList<>(0);
        List<FetchResponse.Partition> ofTopic = null;
        SessionPartition.Key last = null;
        long now = clock.nanoTime();
        for (SessionPartition partition :
                opened.incremental() ? opened.session().active() : opened.named()) {
            FetchResponse.Partition answer = partition.part == null
                    ? partition.lastAnswer(readCommitted)
                    : partition.part.answer(partitions, nearest.nodeId(), context.apiVersion());
            if (answer.currentLeader().leaderId() >= 0) {
                withLeader.add(answer);
            }
            if (partition.part != null) {
                partition.servedTopicId = partition.part.servedTopicId();
                partition.servedOffset = partition.part.nextOffset();
            }
            partition.countRead(context.usage(), answer.records().readableBytes(), now);
            boolean news = partition.isNews(answer);
            if (opened.incremental() && isReadable(answer.records())) {
                opened.session().moveToEnd(partition);
            }
            if (news || !opened.incremental()) {
                if (last == null || !last.isOfTopic(partition.key)) {
                    ofTopic = new ArrayList<>();
                    responses.add(topic(partition.key, ofTopic));
                    last = partition.key;
                }
                ofTopic.add(answer);
            }
        }
        opened.session().countParked(context.usage(), now);
        return FetchResponse.builder()
                .sessionId(opened.responseId())
                .responses(responses)
                .nodeEndpoints(
                        context.apiVersion() < FIRST_VERSION_WITH_ENDPOINTS
                                ? List.of()
                                : endpoints(context, withLeader))
                .build();
    }

    /** A topic's partitions that follow each other; more of them may follow after those of another topic. */
    private static FetchResponse.Topic topic(SessionPartition.Key key, List<FetchResponse.Partition> partitions) {
        return FetchResponse.Topic.builder()
                .topic(key.topic())
                .topicId(key.topicId())
                .partitions(partitions)
                .build();
    }

    private static boolean isReadable(ByteBuf records) {
        return records != null && records.isReadable();
    }

    private List<FetchResponse.NodeEndpoint> endpoints(RequestContext context, List<FetchResponse.Partition> answers) {
        Map<Integer, FetchResponse.NodeEndpoint> endpoints = null;
        for (FetchResponse.Partition answer : answers) {
            int leader = answer.currentLeader().leaderId();
            BrokerInfo broker = partitions.broker(leader);
            HostPort address = broker == null ? null : broker.address(context.listener());
            if (address != null) {
                endpoints = endpoints == null ? new TreeMap<>() : endpoints;
                endpoints.put(
                        leader,
                        FetchResponse.NodeEndpoint.builder()
                                .nodeId(leader)
                                .host(address.host())
                                .port(address.port())
                                .rack(broker.rack())
                                .build());
            }
        }
        return endpoints == null ? List.of() : List.copyOf(endpoints.values());
    }

    /** A fetch checks all topics of its session again after a change of the metadata, so a revoked right ends a running consumer. */
    @Override
    public Access<FetchRequest, FetchResponse> access() {
        return Access.checkedByHandler();
    }
}
