package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.Mirrors;
import io.flotilla.broker.mirror.LinkReports.Report;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.resume.SafeOffsets;
import io.flotilla.broker.resume.SafeProgress;
import io.flotilla.broker.sharestate.ShareState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the source of one link in rounds, while this broker leads the metadata. */
final class LinkSync {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSync.class);

    /** The report before the first round. */
    static final Report UNKNOWN = new Report(null, -1, 0, List.of(), List.of());

    /** The longest pause between rounds while a promotion waits, because producers may be waiting too. */
    private static final long DRAINING_INTERVAL_MS = 1_000;

    private final LinkServices services;
    private final String sourceClusterId;
    private final SourceCluster source;
    private final SourceClosing closing;
    private final LinkCuts cuts;
    private final Draining draining = new Draining();
    private final GroupSettingSync groupSettings = new GroupSettingSync();
    private final SafeOffsets safeOffsets = new SafeOffsets(List.of());
    private final SafeProgress<GroupSync.Place, ShareState> safeQueues =
            new SafeProgress<>(Map.of(), ShareState.startingAt(0));

    /** Completes after the next round that starts; null if no caller waits. */
    private @Nullable CompletableFuture<Void> requested;

    private volatile Report status = UNKNOWN;
    private boolean running;
    private boolean closed;
    private long finishedNanos;

    /** As of the last round's start, except for the cuts. */
    private @Nullable Mirrors seen;

    LinkSync(LinkServices services, MirrorLink link) {
        this.services = services;
        this.sourceClusterId = link.sourceClusterId();
        this.source = services.source(link.name(), sourceClusterId);
        this.closing = new SourceClosing(services, source);
        this.cuts = new LinkCuts(services, services.source(link.name(), sourceClusterId));
    }

    SourceClosing closing() {
        return closing;
    }

    LinkCuts cuts() {
        return cuts;
    }

    /** Any thread. */
    Report status() {
        return status;
    }

    boolean serves(@Nullable MirrorLink link) {
        return link != null && link.sourceClusterId().equals(sourceClusterId);
    }

    /** Starts a round if none runs, and the interval has passed or a link or mirror has changed. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action handles both outcomes
    void poll(MetadataImage image, MirrorLink link, Supplier<CompletableFuture<Long>> nextRound) {
        closing.poll(link);
        cuts.poll(image, link);
        if (running || !isDue(image.mirrors(), link)) {
            return;
        }
        seen = image.mirrors();
        if (link.paused()) {
            finishedNanos = services.environment().clock().nanoTime();
            status = new Report(null, status.lastSyncMs(), status.copiedGroups(), List.of(), status.hazards());
            return;
        }
        running = true;
        CompletableFuture<Void> done = Objects.requireNonNullElseGet(requested, CompletableFuture::new);
        requested = null;
        nextRound
                .get()
                .thenCompose(number ->
                        SourceView.read(source).thenApply(view -> Round.begin(number, services, image, link, view)))
                .thenCompose(this::run)
                .whenComplete((result, failure) -> {
                    finished(link, result, failure);
                    done.complete(null);
                });
    }

    /** Asks for a round, so that {@link #status} becomes current. Never completes if the link is paused or closed first. */
    CompletableFuture<Void> refresh() {
        if (requested == null) {
            requested = new CompletableFuture<>();
        }
        return requested;
    }

    void close() {
        closed = true;
        source.close();
        cuts.close();
    }

    @SuppressWarnings("ReferenceEquality") // images share the object until it changes
    private boolean isDue(Mirrors mirrors, MirrorLink link) {
        if (seen == null || (mirrors != seen && !mirrors.isLike(seen)) || requested != null) {
            return true;
        }
        seen = mirrors;
        long idleMs =
                TimeUnit.NANOSECONDS.toMillis(services.environment().clock().nanoTime() - finishedNanos);
        return idleMs >= services.config().get(MirrorLinkProperties.SYNC_INTERVAL_MS)
                || (idleMs >= DRAINING_INTERVAL_MS
                        && mirrors.topicsOf(link.name()).stream()
                                .anyMatch(topic -> topic.stage() == MirrorStage.DRAINING));
    }

    /** ACLs come before topics, so that a new mirror is never readable without its denials. */
    private CompletableFuture<Report> run(Round round) {
        AclSync acls = new AclSync(round);
        return acls.run()
                .thenCompose(nothing -> new TopicSync(round, acls, cuts).run())
                .thenCompose(
                        nothing -> MirrorPartitions.local(services, round.link().name()))
                .thenCompose(local -> LateRecords.report(round, local)
                        .thenCompose(promotedEnds -> syncGroupsAndOpen(round, local, promotedEnds)));
    }

    private CompletableFuture<Report> syncGroupsAndOpen(
            Round round, MirrorPartitions local, Map<String, List<Long>> promotedEnds) {
        return draining.drained(round, local).thenCompose(drained -> {
            GroupSync groups = new GroupSync(round, local, drained, promotedEnds);
            return groups.run(groupSettings, safeOffsets, safeQueues)
                    .thenRun(() -> round.hazards().keepGroups(status.hazards(), groups::isUnread))
                    .thenCompose(nothing -> draining.open(round, drained, groups))
                    .thenApply(nothing -> new Report(
                            null,
                            services.environment().clock().millis(),
                            groups.copiedGroups(),
                            round.notices().toList(),
                            round.hazards().toList()));
        });
    }

    private void finished(MirrorLink link, @Nullable Report result, @Nullable Throwable failure) {
        running = false;
        finishedNanos = services.environment().clock().nanoTime();
        if (closed) {
            return;
        }
        Report before = status;
        status = failure == null
                ? Objects.requireNonNull(result)
                : new Report(
                        Notices.explain(failure),
                        before.lastSyncMs(),
                        before.copiedGroups(),
                        before.notices(),
                        before.hazards());
        if (failure != null && before.problem() == null) {
            LOG.warn("Link {} cannot follow its source, and will retry: {}", link.name(), status.problem());
        } else if (failure == null && before.problem() != null) {
            LOG.info("Link {} follows its source again", link.name());
        }
    }
}
