package io.flotilla.broker.recovery;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.peer.PeerLinks;
import io.flotilla.broker.recovery.MostCompleteCopy.Copy;
import io.flotilla.broker.recovery.MostCompleteCopy.Group;
import io.flotilla.broker.recovery.MostCompleteCopy.Kind;
import io.flotilla.broker.recovery.MostCompleteCopy.State;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the groups that a restore of most of their volumes has left without a majority. While a replica here is rolled back and
 * has no leader, this broker asks the group's brokers for their copies, and forces the {@link MostCompleteCopy} to lead.
 *
 * <p>An election would not do, because the snapshots have forgotten terms. A forced recovery skips them, so leader epochs, producer ids
 * and the store's objects from after the snapshots cannot pass for new ones. Used on the metadata loop, unless a method says otherwise.
 */
@NullMarked
public final class RestoreRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRecovery.class);

    private static final long POLL_MS = 500;
    private static final long RETRY_MS = 5_000;
    private static final int PARTITIONS_PER_REQUEST = 200;
    private static final long REPORT_NANOS = TimeUnit.DAYS.toNanos(1);

    private final Set<Integer> configuredVoters;
    private final Replicas replicas;
    private final Supplier<MetadataImage> image;
    private final ControllerClient brokers;
    private final PeerLinks links;
    private final EventLoop loop;
    private final Clock clock;
    private final PeriodicTask polls;

    private boolean logsOpen;
    private boolean dialsCallers;
    private boolean hasFailed;

    /** The members that the copies of the metadata named at the last poll. The snapshot here may predate some. */
    private NodeSet namedMembers = NodeSet.EMPTY;

    private final AtomicInteger recovered = new AtomicInteger();
    private volatile long recoveredNanos;

    /** @param configuredVoters the brokers that {@code controller.quorum.voters} names */
    public RestoreRecovery(
            Set<Integer> configuredVoters,
            Replicas replicas,
            Supplier<MetadataImage> image,
            ControllerClient brokers,
            PeerLinks links,
            EventLoop loop,
            Clock clock) {
        this.configuredVoters = configuredVoters;
        this.replicas = replicas;
        this.image = image;
        this.brokers = brokers;
        this.links = links;
        this.loop = loop;
        this.clock = clock;
        this.polls = PeriodicTask.adaptive(loop, POLL_MS, this::poll);
    }

    /** Any thread. */
    public void start() {
        polls.start();
    }

    /** Any thread. */
    public void stop() {
        polls.stop();
    }

    /** The broker opens its partitions. A rollback that it finds later restarts it. */
    public void logsOpening() {
        logsOpen = true;
        dialCallers(false);
    }

    /** How many groups this broker has recovered, or 0 if the last one was over a day ago. Any thread. */
    public int recentlyRecovered() {
        int count = recovered.get();
        return count > 0 && clock.nanoTime() - recoveredNanos < REPORT_NANOS ? count : 0;
    }

    /** Until this broker has registered, its image may lack the address of a broker that the metadata needs. */
    private void dialCallers(boolean dials) {
        if (dials != dialsCallers) {
            dialsCallers = dials;
            links.dialUnknownCallers(dials);
        }
    }

    private CompletableFuture<Long> poll() {
        Replica metadata = replicas.metadata();
        if (!logsOpen && metadata != null && metadata.term() > 0 && metadata.leaderId() == QuorumView.NO_NODE) {
            dialCallers(true);
        }
        List<Replica> rolledBack = replicas.rolledBack();
        if (rolledBack.isEmpty() && logsOpen && replicas.allOpened()) {
            polls.stop();
        }
        List<Replica> leaderless = rolledBack.stream()
                .filter(replica -> replica.leaderId() == QuorumView.NO_NODE)
                .sorted(Comparator.comparing(Replica::name))
                .toList();
        hasFailed = false;
        return Futures.inChunks(leaderless, PARTITIONS_PER_REQUEST, this::recover)
                .thenApplyAsync(nothing -> hasFailed ? RETRY_MS : POLL_MS, loop);
    }

    private record Candidate(Replica replica, Group group, List<Copy> copies) {}

    private CompletableFuture<?> recover(List<Replica> chunk) {
        List<Candidate> candidates = new ArrayList<>();
        Map<Integer, List<Candidate>> byHost = new TreeMap<>();
        for (Replica replica : chunk) {
            group(replica.id()).ifPresent(group -> {
                Candidate candidate = new Candidate(replica, group, new ArrayList<>());
                candidates.add(candidate);
                group.hosts()
                        .forEach(host -> byHost.computeIfAbsent(host, id -> new ArrayList<>())
                                .add(candidate));
            });
        }
        return Futures.gather(byHost.entrySet(), host -> addCopies(host.getKey(), host.getValue()))
                .thenComposeAsync(nothing -> Futures.gather(candidates, this::recover), loop)
                .thenRunAsync(() -> {}, loop);
    }

    private Optional<Group> group(PartitionId id) {
        MetadataImage now = image.get();
        if (id.equals(PartitionId.METADATA)) {
            // Every broker has a copy, and a learner's may be the newest.
            NodeSet voters = nodes(now.metadataVoters().isEmpty() ? configuredVoters : now.metadataVoters());
            NodeSet members = replicas.metadata().quorum().configuration().members();
            NodeSet hosts = voters.union(members)
                    .union(namedMembers)
                    .union(nodes(now.brokers().keySet()));
            return Optional.of(new Group(hosts, voters, Kind.METADATA));
        }
        TopicInfo topic = now.topic(id.topicId());
        if (topic == null || !topic.hasPartition(id.partition())) {
            return Optional.empty();
        }
        Assignment assignment = topic.assignments().get(id.partition());
        NodeSet hosts = nodes(assignment.replicas()).union(nodes(assignment.leaving()));
        boolean mayBeEmpty = hosts.equals(nodes(assignment.founding().replicas()))
                && hosts.equals(nodes(assignment.founding().faithful()))
                && now.restoreOf(id.topicId()) == null;
        return Optional.of(
                new Group(hosts, nodes(assignment.origin()), mayBeEmpty ? Kind.NEVER_MOVED : Kind.HAS_OTHER_SOURCES));
    }

    /** A broker that does not answer adds nothing, so its groups wait. */
    private CompletableFuture<Boolean> addCopies(int host, List<Candidate> candidates) {
        List<DescribeReplicasRequest.Topic> topics = candidates.stream()
                .map(Candidate::replica)
                .map(replica -> new DescribeReplicasRequest.Topic(
                        replica.topic(), List.of(replica.id().partition())))
                .toList();
        Map<PartitionId, Candidate> byId = candidates.stream()
                .collect(Collectors.toMap(candidate -> candidate.replica().id(), candidate -> candidate));
        return brokers.<DescribeReplicasResponse>askBroker(
                        host, ApiKey.DESCRIBE_REPLICAS, new DescribeReplicasRequest(topics, false))
                .thenAcceptAsync(
                        response -> response.replicas().forEach(replica -> {
                            Candidate candidate = byId.get(new PartitionId(replica.topicId(), replica.partition()));
                            if (candidate != null && isSettled(candidate.group(), response, replica)) {
                                candidate.copies().add(copy(host, replica));
                            }
                        }),
                        loop)
                .handle((nothing, failure) -> failure == null);
    }

    /**
     * Whether the replica's answer will stay true. The metadata's replica is open before its broker has checked its peers' stamps. If it
     * lost its vote after answering, two brokers could choose different copies.
     */
    private static boolean isSettled(
            Group group, DescribeReplicasResponse broker, DescribeReplicasResponse.Replica replica) {
        boolean mayFindRollback = group.kind() == Kind.METADATA
                && !replica.forgetful()
                && !nodes(broker.linkedPeers()).with(broker.brokerId()).containsAll(group.hosts());
        return replica.state() == ReplicaCodes.OPEN && replica.leaderId() == QuorumView.NO_NODE && !mayFindRollback;
    }

    private static Copy copy(int broker, DescribeReplicasResponse.Replica replica) {
        State abstention = replica.rolledBack() ? State.ROLLED_BACK : State.LOST;
        return new Copy(
                broker,
                replica.forgetful() ? abstention : State.INTACT,
                replica.term(),
                replica.lastTerm(),
                replica.lastIndex(),
                replica.commitIndex(),
                new Configuration(nodes(replica.voters()), nodes(replica.learners()), nodes(replica.outgoing())),
                replica.gaps());
    }

    private CompletableFuture<Void> recover(Candidate candidate) {
        if (candidate.group().kind() == Kind.METADATA) {
            namedMembers = candidate.copies().stream()
                    .map(copy -> copy.members().members())
                    .reduce(NodeSet.EMPTY, NodeSet::union);
        }
        return MostCompleteCopy.choose(candidate.group(), candidate.copies())
                .map(copy -> force(candidate, copy))
                .orElseGet(Futures::done);
    }

    /** Every broker that was rolled back asks the same copy. Only the first succeeds, because the copy's term has then changed. */
    private CompletableFuture<Void> force(Candidate candidate, Copy chosen) {
        Replica replica = candidate.replica();
        int highestTerm = candidate.copies().stream().mapToInt(Copy::term).max().orElseThrow();
        PartitionId id = replica.id();
        var request =
                new ForceReplicaRequest(id.topicId(), id.partition(), chosen.term(), chosen.lastIndex(), highestTerm);
        return brokers.<ForceReplicaResponse>askBroker(chosen.broker(), ApiKey.FORCE_REPLICA, request)
                .handleAsync(
                        (response, failure) -> {
                            if (failure == null && response.errorCode() == ErrorCode.NONE.code()) {
                                recoveredNanos = clock.nanoTime();
                                recovered.incrementAndGet();
                                candidate.copies().stream()
                                        .filter(copy -> copy.state() == State.ROLLED_BACK && !copy.equals(chosen))
                                        .forEach(copy -> tellToYield(id, copy));
                            } else {
                                hasFailed = true;
                                LOG.debug("{} was not recovered: {}", replica.name(), response, failure);
                            }
                            return null;
                        },
                        loop);
    }

    /**
     * The copy only lags, but cannot tell that from a leader that has trimmed its log and sends a snapshot. It would refuse that leader,
     * as it still does if this request fails; health then asks for an operator.
     */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void tellToYield(PartitionId id, Copy copy) {
        var request = new ForceReplicaRequest(id.topicId(), id.partition(), ReplicaCodes.YIELD_TERM, 0, 0);
        brokers.askBroker(copy.broker(), ApiKey.FORCE_REPLICA, request);
    }

    private static NodeSet nodes(Collection<Integer> ids) {
        return NodeSet.of(ids.stream().mapToInt(Integer::intValue).toArray());
    }
}
