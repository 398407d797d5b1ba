package io.flotilla.broker.api.internal;

import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.membership.Membership;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.read.StoreHealth;
import io.flotilla.broker.peer.ClusterIds;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.Shards;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.model.Remains;
import io.flotilla.raft.core.PeerStatus;
import io.flotilla.raft.core.RaftStatus;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeReplicasResponse.ForeignCaller;
import io.flotilla.wire.message.DescribeReplicasResponse.Gap;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * DescribeReplicas (32020), for Flotilla's own commands: what this broker knows of its replicas, whether they lead, follow or
 * have stopped. Asks nobody else, so it answers whatever the state of the cluster is.
 */
public final class DescribeReplicasHandler implements Handler<DescribeReplicasRequest, DescribeReplicasResponse> {
    private static final String METADATA_TOPIC = "__cluster_metadata";

    private final int nodeId;
    private final MetadataCache metadata;
    private final Replicas replicas;
    private final Shards shards;
    private final Supplier<List<Integer>> linkedPeers;
    private final Clock clock;
    private final Supplier<ClusterIds> clusterIds;

    public DescribeReplicasHandler(
            int nodeId,
            MetadataCache metadata,
            Replicas replicas,
            Shards shards,
            Supplier<List<Integer>> linkedPeers,
            Clock clock,
            Supplier<ClusterIds> clusterIds) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.replicas = replicas;
        this.shards = shards;
        this.linkedPeers = linkedPeers;
        this.clock = clock;
        this.clusterIds = clusterIds;
    }

    /** A partition that is asked about; all but its name and number may be null. */
    private record Asked(String topic, int partition, PartitionId id, Assignment assignment) {}

    @Override
    public CompletableFuture<DescribeReplicasResponse> handle(RequestContext context, DescribeReplicasRequest request) {
        MetadataImage image = metadata.image();
        ClusterIds clusters = clusterIds.get();
        List<Integer> linked = linkedPeers.get();
        List<Asked> asked = request.topics() == null ? all(image) : asked(request, image);
        return (request.brief() ? notable(asked) : CompletableFuture.completedFuture(asked))
                .thenCompose(chosen -> Futures.gather(chosen, this::describe))
                .thenCombine(
                        shards.silences(),
                        (described, silences) -> DescribeReplicasResponse.builder()
                                .brokerId(nodeId)
                                .metadataOffset(image.offset())
                                .peers(peers(image, silences))
                                .linkedPeers(linked)
                                .replicas(described)
                                .omitted(asked.size() - described.size())
                                .clusterId(clusters.own().id())
                                .foundingId(clusters.own().foundingId())
                                .foreignCallers(clusters.foreign().entrySet().stream()
                                        .map(caller -> new ForeignCaller(
                                                caller.getKey(),
                                                caller.getValue().name(),
                                                caller.getValue().foundingId()))
                                        .toList())
                                .build());
    }

    @Override
    public Access<DescribeReplicasRequest, DescribeReplicasResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public DescribeReplicasResponse error(
            RequestContext context, DescribeReplicasRequest request, ErrorCode error, String message) {
        return DescribeReplicasResponse.builder()
                .errorCode(error.code())
                .brokerId(nodeId)
                .build();
    }

    /** Keeps the replicas that a health check needs, with one task for each event loop. */
    private CompletableFuture<List<Asked>> notable(List<Asked> asked) {
        List<Asked> notable = new ArrayList<>();
        Map<ClientLoop, List<Hosted>> byLoop = new LinkedHashMap<>();
        for (Asked one : asked) {
            ReplicaView replica = one.id() == null ? null : replicas.get(one.id());
            if (replica == null
                    || one.topic().equals(METADATA_TOPIC)
                    || one.assignment().isReassigning()) {
                notable.add(one);
            } else {
                byLoop.computeIfAbsent(replica.clientLoop(DescribeReplicasHandler.class), loop -> new ArrayList<>())
                        .add(new Hosted(one, replica));
            }
        }
        return Futures.gather(
                        List.copyOf(byLoop.entrySet()),
                        loop -> CompletableFuture.supplyAsync(() -> notableOnLoop(loop.getValue()), loop.getKey()))
                .thenApply(found -> {
                    found.forEach(notable::addAll);
                    return notable;
                });
    }

    private record Hosted(Asked asked, ReplicaView replica) {}

    private static List<Asked> notableOnLoop(List<Hosted> hosted) {
        return hosted.stream()
                .filter(one -> isNotable(one.replica()))
                .map(Hosted::asked)
                .toList();
    }

    private static boolean isNotable(ReplicaView replica) {
        return replica.isFailed()
                || problem(replica) != null
                || replica.loss() != null
                || replica.isDiverged()
                || !replica.transactions().open().isEmpty();
    }

    /** Every replica this broker is to have. */
    private List<Asked> all(MetadataImage image) {
        List<Asked> all = new ArrayList<>();
        all.add(metadata(image));
        for (TopicInfo topic : image.topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (topic.assignments().get(partition).isHostedBy(nodeId)) {
                    all.add(asked(topic, partition));
                }
            }
        }
        return all;
    }

    private List<Asked> asked(DescribeReplicasRequest request, MetadataImage image) {
        List<Asked> asked = new ArrayList<>();
        for (DescribeReplicasRequest.Topic wanted : request.topics()) {
            TopicInfo topic = image.topic(wanted.name());
            for (int partition : wanted.partitions()) {
                if (wanted.name().equals(METADATA_TOPIC) && partition == 0) {
                    asked.add(metadata(image));
                } else if (topic != null && topic.hasPartition(partition)) {
                    asked.add(asked(topic, partition));
                } else {
                    asked.add(new Asked(wanted.name(), partition, null, null));
                }
            }
        }
        return asked;
    }

    /** Its replicas are known to itself alone; to this broker, if that is to have the only one, and there is none. */
    private Asked metadata(MetadataImage image) {
        boolean isLost = image.metadataVoters().isEmpty() && replicas.mayBeginMetadataAnew();
        return new Asked(
                METADATA_TOPIC, 0, PartitionId.METADATA, isLost ? Assignment.original(List.of(nodeId), 0) : null);
    }

    private static Asked asked(TopicInfo topic, int partition) {
        return new Asked(
                topic.name(),
                partition,
                new PartitionId(topic.id(), partition),
                topic.assignments().get(partition));
    }

    private List<DescribeReplicasResponse.Peer> peers(MetadataImage image, SortedMap<Integer, Long> silences) {
        image.brokers().keySet().forEach(broker -> silences.putIfAbsent(broker, -1L));
        silences.remove(nodeId);
        List<DescribeReplicasResponse.Peer> peers = new ArrayList<>();
        silences.forEach((broker, silentMs) ->
                peers.add(new DescribeReplicasResponse.Peer(broker, shards.isAlive(broker), silentMs)));
        return peers;
    }

    private CompletableFuture<DescribeReplicasResponse.Replica> describe(Asked asked) {
        DescribeReplicasResponse.Replica.Builder answer = DescribeReplicasResponse.Replica.builder()
                .topic(asked.topic())
                .partition(asked.partition())
                .state(ReplicaCodes.UNKNOWN);
        if (asked.id() == null) {
            return CompletableFuture.completedFuture(answer.build());
        }
        answer.topicId(asked.id().topicId());
        Assignment assignment = asked.assignment();
        if (assignment != null) {
            answer.assigned(assignment.replicas()).adding(assignment.adding()).removing(assignment.removing());
        }
        ReplicaView replica = replicas.get(asked.id());
        if (replica != null) {
            return replica.ask(() -> CompletableFuture.completedFuture(describe(answer, replica)));
        }
        String damage = replicas.damaged().get(asked.id());
        Remains remains = replicas.remains(asked.id());
        if (remains != null) {
            answer.logStartOffset(remains.start())
                    .highWatermark(remains.soundEnd())
                    .logEndOffset(remains.end());
        }
        boolean wanted = assignment == null || assignment.isHostedBy(nodeId);
        return CompletableFuture.completedFuture(answer.state(wanted ? ReplicaCodes.NOT_OPENED : ReplicaCodes.NONE)
                .problem(damage)
                .build());
    }

    private DescribeReplicasResponse.Replica describe(
            DescribeReplicasResponse.Replica.Builder answer, ReplicaView replica) {
        RaftStatus status = replica.quorum().status();
        boolean follows = status.leaderId() >= 0 && status.leaderId() != nodeId;
        addOldestTransaction(answer, replica);
        return answer.state(replica.isFailed() ? ReplicaCodes.STOPPED : ReplicaCodes.OPEN)
                .problem(problem(replica))
                .loss(replica.loss())
                .storeProblem(
                        replica.isTiered()
                                ? shards.storeHealth().map(StoreHealth::problem).orElse(null)
                                : null)
                .step(step(replica.membership()))
                .role((byte) status.role().ordinal())
                .term(status.term())
                .votedFor(status.votedFor())
                .leaderId(status.leaderId())
                .electionCause(
                        follows ? null : replica.leadership().electionCause().toString())
                .leading(replica.isLeading())
                .forgetful(replica.quorum().isForgetful())
                .rolledBack(replica.quorum().trust().state() == Trust.State.ROLLED_BACK)
                .incomplete(replica.quorum().isIncomplete())
                .firstIndex(status.firstIndex())
                .commitIndex(status.commitIndex())
                .syncedIndex(status.durableIndex())
                .lastIndex(status.lastIndex())
                .lastTerm(status.lastTerm())
                .diverged(replica.isDiverged())
                .gaps(replica.isLeading() ? List.of() : gaps(replica))
                .logStartOffset(replica.logStartOffset())
                .highWatermark(replica.highWatermark())
                .lastStableOffset(replica.lastStableOffset())
                .logEndOffset(replica.offsets().logEndOffset())
                .voters(ids(status.configuration().voters()))
                .learners(ids(status.configuration().learners()))
                .outgoing(ids(status.configuration().outgoing()))
                .transferTarget(status.transferTarget())
                .followers(status.peers().stream()
                        .map(DescribeReplicasHandler::follower)
                        .toList())
                .build();
    }

    /** Leaves the fields empty if the transaction that holds the last stable offset has a marker that awaits its commit. */
    private void addOldestTransaction(DescribeReplicasResponse.Replica.Builder answer, ReplicaView replica) {
        replica.transactions().open().stream()
                .findFirst()
                .filter(oldest -> oldest.firstOffset() <= replica.lastStableOffset())
                .ifPresent(oldest -> answer.txnProducerId(oldest.producerId())
                        .txnProducerEpoch(oldest.producerEpoch())
                        .txnFirstOffset(oldest.firstOffset())
                        .txnAgeMs(Math.max(0, clock.millis() - oldest.startedMs())));
    }

    private static List<Gap> gaps(ReplicaView replica) {
        return replica.quorum().gaps().stream()
                .map(gap -> new Gap(gap.term(), gap.keptTerm(), gap.keptIndex()))
                .toList();
    }

    private static String problem(ReplicaView replica) {
        boolean full = !replica.isFailed() && replica.directory().isShortOfSpace();
        return full ? ReplicaCodes.shortOfSpace(replica.directory().path().toString()) : replica.failure();
    }

    /** What a change of the members waits for, in words; null when none is under way. */
    private static String step(Membership membership) {
        if (!membership.isPending()) {
            return null;
        }
        String step = membership.step().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return membership.waitingFor().isEmpty() ? step : step + ", which waits for " + membership.waitingFor();
    }

    private static DescribeReplicasResponse.Follower follower(PeerStatus peer) {
        return new DescribeReplicasResponse.Follower(
                peer.node(),
                peer.up(),
                (byte) peer.state().ordinal(),
                peer.matchIndex(),
                peer.nextIndex(),
                peer.inflightBytes());
    }

    private static List<Integer> ids(NodeSet nodes) {
        List<Integer> ids = new ArrayList<>();
        nodes.forEach(ids::add);
        return ids;
    }
}
