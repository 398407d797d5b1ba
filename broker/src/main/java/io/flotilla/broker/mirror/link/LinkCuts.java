package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.LinkReports;
import io.flotilla.broker.mirror.link.AwaitedCut.Obstacle;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RequestCutResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps in the metadata the newest cut of a link's source that all its mirrors have reached. It asks for one cut at a time, because a
 * lagging link would never reach the newest. Used on the metadata loop, while this broker leads the metadata.
 */
final class LinkCuts {
    private static final Logger LOG = LoggerFactory.getLogger(LinkCuts.class);

    private static final int POLLS_PER_INTERVAL = 5;

    /** A source without cuts may be upgraded. */
    private static final int INTERVALS_IF_UNSUPPORTED = 12;

    /** Larger cuts come less often, since every broker stores them: 30,000 offsets still fit in the default interval. */
    private static final int STORED_BYTES_PER_MS = 40;

    /** About 700,000 offsets. Snapshots of the metadata include them. */
    private static final int MAX_CUT_BYTES = 4 << 20;

    private static final long OVERDUE_MS = 60_000;

    private final LinkServices services;
    private final SourceCluster source;
    private final long intervalMs;
    private final long pollMs;

    private boolean running;
    private long nextPollMs = Long.MIN_VALUE;
    private long nextRequestMs = Long.MIN_VALUE;
    private boolean wasHolding;
    private @Nullable AwaitedCut pending;

    /** The source's topics at the stored, reached cut; null if there is none, or another leader stored it. */
    private @Nullable Set<UUID> topicsAtCut;

    /** For how long the link has copied while it needed a newer cut. An outage of the source does not count. */
    private long waitedMs;

    private String obstacle = "";
    private boolean isOverdue;
    private volatile List<Hazard> hazards = List.of();

    /** What one poll knows. */
    private record Poll(MetadataImage image, MirrorLink link, List<MirrorTopic> mirrors, MirrorPartitions local) {
        List<Partition> partitions() {
            return mirrors.stream().flatMap(local::partitionsOf).toList();
        }
    }

    /** @param source its own connections, because the source may let a request wait */
    LinkCuts(LinkServices services, SourceCluster source) {
        this.services = services;
        this.source = source;
        this.intervalMs = services.config().get(MirrorLinkProperties.SYNC_INTERVAL_MS);
        this.pollMs = Math.max(Math.min(Links.POLL_MS, intervalMs), intervalMs / POLLS_PER_INTERVAL);
    }

    /** Any thread. */
    List<Hazard> hazards() {
        return hazards;
    }

    /** The cut for a new mirror: an empty one if the source's topic is newer than the stored cut, and otherwise none. */
    @Nullable
    MirrorCut cutOfNewMirror(UUID sourceTopicId, int partitions) {
        return topicsAtCut == null || topicsAtCut.contains(sourceTopicId) ? null : MirrorCut.ofNewTopic(0, partitions);
    }

    void close() {
        source.close();
    }

    void poll(MetadataImage image, MirrorLink link) {
        if (running
                || link.paused()
                || elapsedMs() < nextPollMs
                || !image.features().allows(FormatGate.MIRROR_CUTS)) {
            return;
        }
        List<MirrorTopic> mirrors = image.mirrors().copyingOf(link.name());
        if (mirrors.isEmpty()) {
            hazards = List.of();
            return;
        }
        running = true;
        nextPollMs = elapsedMs() + pollMs;
        var _ = MirrorPartitions.local(services, link.name())
                .thenCompose(local -> advance(new Poll(image, link, mirrors, local)))
                .whenComplete((_, failure) -> {
                    running = false;
                    if (failure != null) {
                        obstacle = Notices.explain(failure);
                    }
                });
    }

    private CompletableFuture<Void> advance(Poll poll) {
        List<Partition> partitions = poll.partitions();
        boolean isHolding = partitions.stream().anyMatch(copy -> copy.heldOffset() >= 0);
        boolean isNeeded = isHolding || !poll.mirrors().stream().allMatch(MirrorTopic::hasReachedCut);
        countWait(partitions, isNeeded);
        hazards = isOverdue && partitions.stream().anyMatch(Partition::transactional)
                ? List.of(new Hazard(
                        LinkReports.NO_CUT,
                        "*",
                        "the link reaches no new cut, so a failover gives up ever more, or could split transactions: "
                                + obstacle,
                        List.of()))
                : List.of();
        boolean hasBegunToHold = isHolding && !wasHolding;
        if (waitedMs >= services.rules().cutPatienceMs()) {
            return giveUp(poll);
        } else if (pending != null) {
            return storeIfReached(poll, pending);
        } else if (isNeeded && (hasBegunToHold || elapsedMs() >= nextRequestMs)) {
            wasHolding = isHolding;
            return request(poll);
        }
        return Futures.done();
    }

    private void countWait(List<Partition> partitions, boolean isNeeded) {
        boolean copies = partitions.stream().anyMatch(copy -> copy.state() == MirrorPartitions.COPYING);
        waitedMs = isNeeded ? waitedMs + (copies ? pollMs : 0) : 0;
        isOverdue = isNeeded && (isOverdue || waitedMs >= OVERDUE_MS);
    }

    /** Lets the next cut release records before it is reached. Otherwise one stopped mirror would fill the disks of all. */
    private CompletableFuture<Void> giveUp(Poll poll) {
        if (poll.mirrors().stream().anyMatch(MirrorTopic::hasReachedCut)) {
            LOG.warn(
                    "Link {} gives up its cut, because it cannot reach a newer one: {}",
                    poll.link().name(),
                    obstacle);
        }
        pending = null;
        topicsAtCut = null;
        return store(poll, mirror -> {
                    MirrorCut cut = mirror.cut();
                    return cut == null ? null : MirrorCut.unreached(cut.takenMs(), cut.marks());
                })
                .thenAccept(stored -> {
                    if (stored) {
                        waitedMs = 0;
                        isOverdue = true;
                    }
                });
    }

    private CompletableFuture<Void> request(Poll poll) {
        long nowMs = services.environment().clock().millis();
        nextRequestMs = elapsedMs() + intervalMs;
        RequestCutRequest request = new RequestCutRequest(poll.link().groups() != null);
        return source.any(connection -> connection.call(request))
                .thenCompose(response -> await(nowMs, poll.link(), checked(response)))
                .exceptionally(failure -> refused(poll, SourceException.of(failure)))
                .thenCompose(_ -> release(
                        poll,
                        mirror -> pending == null
                                ? AwaitedCut.releasingAll(nowMs, mirror, poll.local())
                                : pending.unreached(mirror, poll.local())));
    }

    /** Keeps only the offsets of the link's groups. */
    private CompletableFuture<Void> await(long takenMs, MirrorLink link, RequestCutResponse response) {
        PackedOffsets all = new PackedOffsets(response.offsets());
        Set<String> groups = new TreeSet<>();
        all.forEach((group, _, _, _, _, _) -> groups.add(group));
        return services.matching(link.name(), Objects.requireNonNullElse(link.groups(), ""), groups)
                .thenAccept(
                        matching -> pending = new AwaitedCut(takenMs, response.topics(), all, Set.copyOf(matching)));
    }

    private @Nullable Void refused(Poll poll, SourceException refusal) {
        obstacle = refusal.getMessage();
        if (refusal.kind() == SourceException.Kind.UNSUPPORTED
                && poll.mirrors().stream().allMatch(mirror -> mirror.cut() == null)) {
            nextPollMs = elapsedMs() + INTERVALS_IF_UNSUPPORTED * intervalMs;
            waitedMs = 0;
        }
        return null;
    }

    private static RequestCutResponse checked(RequestCutResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            throw SourceException.ofCode(error.code(), "ask for cuts", "DESCRIBE on the cluster");
        } else if (error != ErrorCode.NONE) {
            throw new SourceException(
                    error == ErrorCode.UNSUPPORTED_VERSION
                            ? SourceException.Kind.UNSUPPORTED
                            : SourceException.Kind.UNAVAILABLE,
                    "the source gives none ("
                            + Optional.ofNullable(response.errorMessage()).orElse(error.name()) + ")");
        }
        return response;
    }

    /** Mirrors without a reached cut have no reason to hold records for it. */
    private CompletableFuture<Void> release(Poll poll, Function<MirrorTopic, @Nullable MirrorCut> unreached) {
        return store(poll, mirror -> mirror.hasReachedCut() ? mirror.cut() : unreached.apply(mirror))
                .thenRun(() -> {});
    }

    private CompletableFuture<Void> storeIfReached(Poll poll, AwaitedCut cut) {
        MirrorLink link = poll.link();
        List<Obstacle> obstacles = new ArrayList<>();
        poll.mirrors()
                .forEach(
                        mirror -> cut.check(poll.image().topic(mirror.topicId()).name(), mirror, poll.local())
                                .ifPresent(obstacles::add));
        return services.matchingTopics(link.name(), link.topics(), cut.names()).thenCompose(matching -> {
            matching.stream()
                    .filter(name -> poll.image().topic(name) == null
                            && !link.retiredTopics().contains(name))
                    .forEach(name -> obstacles.add(new Obstacle("topic " + name + " has no mirror", false)));
            if (obstacles.isEmpty() || !services.rules().awaitsAllMirrors()) {
                return storeReached(poll, cut);
            }
            Obstacle worst =
                    obstacles.stream().filter(Obstacle::isFinal).findFirst().orElse(obstacles.getFirst());
            obstacle = worst.reason();
            pending = worst.isFinal() ? null : cut;
            // A new mirror follows cuts only once it has one.
            return release(poll, mirror -> mirror.cut() == null ? cut.unreached(mirror, poll.local()) : mirror.cut());
        });
    }

    private CompletableFuture<Void> storeReached(Poll poll, AwaitedCut cut) {
        Map<UUID, MirrorCut> parts = cut.reached(poll.mirrors(), poll.local());
        if (parts.values().stream().mapToLong(MirrorCut::bytes).sum() > MAX_CUT_BYTES) {
            obstacle = "its groups' offsets take over 4 MiB; let it copy fewer groups";
            pending = null;
            return Futures.done();
        }
        topicsAtCut = null;
        return store(poll, mirror -> parts.get(mirror.topicId())).thenAccept(stored -> {
            if (stored) {
                pending = null;
                topicsAtCut = cut.sourceTopicIds();
                waitedMs = 0;
                isOverdue = false;
                hazards = List.of();
            }
        });
    }

    /** Stores the parts that differ. Completes with false if the link's mirrors have changed since the poll began. */
    private CompletableFuture<Boolean> store(Poll poll, Function<MirrorTopic, @Nullable MirrorCut> parts) {
        Map<UUID, MirrorCut> changed = new HashMap<>();
        for (MirrorTopic mirror : poll.mirrors()) {
            MirrorCut part = parts.apply(mirror);
            if (part != null && !part.isLike(mirror.cut())) {
                changed.put(mirror.topicId(), part);
            }
        }
        long bytes = changed.values().stream().mapToLong(MirrorCut::bytes).sum();
        nextRequestMs = Math.max(nextRequestMs, elapsedMs() + bytes / STORED_BYTES_PER_MS);
        return services.run(controller -> controller.mirrorUpdates().storeCut(poll.link(), poll.mirrors(), changed));
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(services.environment().clock().nanoTime());
    }
}
