package io.flotilla.broker.core;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.MetadataBegunRequest;
import io.flotilla.wire.message.MetadataBegunResponse;
import io.flotilla.wire.text.Uuids;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a broker without a metadata log into a cluster: asks the voters in rounds, and follows the {@link FoundingRule}. On the metadata
 * partition's loop, except where a method says otherwise.
 *
 * <p><b>A broker stores its cluster's founding id, and names it on every link, before it creates its metadata log.</b> Brokers with
 * different ids refuse each other, so Raft never compares the entries of two histories.
 */
@NullMarked
public final class MetadataBirth {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataBirth.class);
    private static final long FIRST_RETRY_MS = 10;
    private static final long MAX_RETRY_MS = 50;
    private static final long TIMEOUT_MS = 1_000;

    /** A sole voter has nobody to ask. If it has lost its disk, its cluster's other brokers call it twice a second. */
    private static final long SOLE_VOTER_LISTENS_MS = 1_000;

    /** Brokers that start together wait for each other briefly, which needs no log line. */
    private static final long FIRST_REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final BrokerParts parts;
    private final BrokerConfig config;
    private final Set<Integer> voters;
    private final OwnCluster cluster;
    private final boolean hasLog;
    private final EventLoop loop;
    private final FoundingRule rule;
    private final Backoff backoff = new Backoff(FIRST_RETRY_MS, MAX_RETRY_MS);
    private final CompletableFuture<Collection<Integer>> members = new CompletableFuture<>();

    /** The answers on which this process has founded the cluster; empty if it has not. */
    private Map<Integer, MetadataBegunResponse> counted = Map.of();

    private boolean joinsLate;
    private long reportNanos;
    private volatile @Nullable String waitReason;
    private volatile boolean stopped;

    /** @param hasLog whether this broker has a metadata log */
    MetadataBirth(BrokerParts parts, OwnCluster cluster, boolean hasLog) {
        this.parts = parts;
        this.config = parts.config();
        this.voters = config.voters().keySet();
        this.cluster = cluster;
        this.hasLog = hasLog;
        this.loop = parts.metadataLoop();
        this.rule = new FoundingRule(
                config.nodeId(),
                voters,
                config.get(BrokerProperties.CLUSTER_ID),
                parts.rules().serving());
    }

    /** Answers another broker. Fails while a log that may have entries is being opened. Any thread. */
    public CompletableFuture<MetadataBegunResponse> answer(MetadataBegunRequest request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    ClusterIdentity own = cluster.identity();
                    MetadataBegunResponse earlier = counted.get(request.brokerId());
                    return MetadataBegunResponse.builder()
                            .begun(hasBegun())
                            .incarnation(parts.incarnation())
                            .voters(List.copyOf(voters))
                            .clusterId(own.id())
                            .foundingId(own.foundingId())
                            .counted(earlier != null && earlier.incarnation() == request.incarnation())
                            .build();
                },
                loop);
    }

    /** A term counts, not only an entry: the broker that asks may have voted in it, on a disk that it has lost. */
    private boolean hasBegun() {
        ReplicaView replica = parts.metadataReplica();
        if (replica == null && hasLog) {
            throw new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "the metadata log is being opened");
        }
        return joinsLate || (replica != null && replica.quorum().status().term() > 0);
    }

    /** Says whom this broker waits for before it creates its metadata log; null if it does not wait. Any thread. */
    @Nullable
    String waitReason() {
        return waitReason;
    }

    /**
     * Completes with the first members of the group, or with none if a leader must name them. Fails with {@link BootstrapException} if
     * the broker must stop. Call it once.
     */
    CompletableFuture<Collection<Integer>> members() {
        boolean isVoter = voters.contains(config.nodeId());
        reportNanos = nowNanos() + FIRST_REPORT_NANOS;
        if (hasLog || (!isVoter && cluster.identity().id() != null)) {
            members.complete(isVoter ? voters : List.of());
        } else if (config.isOnlyVoter() && config.get(BrokerProperties.VOTERS) != null) {
            loop.schedule(this::askVoters, SOLE_VOTER_LISTENS_MS);
        } else {
            askVoters();
        }
        return members;
    }

    /** The broker closes its directories. Any thread. */
    void stop() {
        stopped = true;
    }

    /** Answers of earlier rounds do not count, because a voter may have entered a cluster since. */
    private void askVoters() {
        ClusterIdentity own = cluster.identity();
        String knownId = own.id() != null ? own.id() : parts.peerLinks().callersCluster();
        ClusterIdentity known = new ClusterIdentity(knownId, own.foundingId());
        SortedMap<Integer, MetadataBegunResponse> answers = new TreeMap<>();
        var _ = CompletableFuture.allOf(voters.stream()
                        .filter(voter -> voter != config.nodeId())
                        .map(voter -> ask(voter, answers))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> take(rule.decide(known, answers), answers), loop)
                .exceptionally(this::fail);
    }

    private CompletableFuture<Void> ask(int voter, Map<Integer, MetadataBegunResponse> answers) {
        var request = new MetadataBegunRequest(config.nodeId(), parts.incarnation());
        return parts.peers()
                .<MetadataBegunResponse>call(voter, ApiKey.METADATA_BEGUN, (short) 0, request, TIMEOUT_MS)
                .thenAcceptAsync(
                        answer -> {
                            if (answer.errorCode() == ErrorCode.NONE.code()) {
                                answers.put(voter, answer);
                            }
                        },
                        loop)
                .exceptionally(_ -> null);
    }

    private void take(FoundingRule.Step step, Map<Integer, MetadataBegunResponse> answers) {
        if (stopped) {
            return;
        }
        switch (step) {
            case FoundingRule.Found() -> {
                var random = parts.environment().random().newGenerator();
                enter(Uuids.text(Identifiers.random(random)), () -> {
                    LOG.info("No metadata voter has a cluster: founding one with the voters {}", voters);
                    counted = answers;
                    members.complete(voters);
                });
            }
            case FoundingRule.Join(String foundingId, boolean votes) ->
                enter(foundingId, () -> {
                    joinsLate = !votes;
                    if (joinsLate) {
                        LOG.info("This broker has no cluster metadata: replicating it from the others");
                    }
                    members.complete(votes ? voters : List.of());
                });
            case FoundingRule.Wait(String reason) -> askAgain(reason);
            case FoundingRule.Refuse(String reason) -> members.completeExceptionally(new BootstrapException(reason));
        }
    }

    /** Links that are up have shaken hands without the id, and may lead to another cluster. */
    private void enter(@Nullable String foundingId, Runnable then) {
        CompletableFuture<Void> named = foundingId == null || cluster.identity().id() != null
                ? CompletableFuture.completedFuture(null)
                : cluster.adopt(foundingId).thenCompose(_ -> parts.peerLinks().redial());
        var _ = named.whenCompleteAsync(
                (_, failure) -> {
                    if (failure == null) {
                        waitReason = null;
                        then.run();
                    } else {
                        askAgain("cannot store the cluster's founding id: "
                                + Futures.cause(failure).getMessage());
                    }
                },
                loop);
    }

    private @Nullable Void fail(Throwable failure) {
        members.completeExceptionally(Futures.cause(failure));
        return null;
    }

    private void askAgain(String reason) {
        waitReason = reason;
        if (nowNanos() - reportNanos >= 0) {
            reportNanos = nowNanos() + REPORT_NANOS;
            LOG.info("Broker {} has no cluster yet; {}", config.nodeId(), reason);
        }
        loop.schedule(this::askVoters, backoff.nextMs());
    }

    private long nowNanos() {
        return parts.environment().clock().nanoTime();
    }
}
