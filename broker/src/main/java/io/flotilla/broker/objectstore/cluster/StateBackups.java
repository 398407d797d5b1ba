package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.cut.CutLeader;
import io.flotilla.broker.cut.CutStep;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.undo.Undoable;
import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.broker.objectstore.write.TierSettings;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.store.ClusterStore;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves all that a restore needs besides records, and tells how far behind that is. Thread-safe. */
public final class StateBackups {
    private static final Logger LOG = LoggerFactory.getLogger(StateBackups.class);

    /** Well below a day, the shortest age at which a bucket's lifecycle rule expires objects. */
    private static final long MARK_RENEWAL_MS = TimeUnit.HOURS.toMillis(6);

    private final BackupContext context;
    private final MetadataBackups metadata;
    private final OffsetBackups offsets;
    private final BackupParticipant participant;
    private final CutBackups cuts;
    private final KeptTopics kept;
    private final StateAudit audit;
    private final StateTakeover takeover;
    private final UnknownTopics unknown;
    private final List<PeriodicTask> tasks;

    /**
     * The ages of the oldest unsaved changes, in milliseconds; 0 if the store has everything.
     *
     * @param clusterBehindMs -1 unless this broker leads the metadata
     * @param offsetsBehindMs of this broker's coordinators
     * @param cutBehindMs the age of the saved cut, unless it has all that this broker leads; -1 if the cluster needs no cut
     * @param cutObstacle what keeps the metadata leader from saving a newer cut, or null
     * @param oldestCutMs the time of the oldest kept cut, since the epoch; 0 without one, and unless this broker leads the metadata
     */
    public record Status(
            long clusterBehindMs,
            long offsetsBehindMs,
            boolean savesUsers,
            long cutBehindMs,
            @Nullable String cutObstacle,
            long oldestCutMs) {}

    public StateBackups(
            BackupContext context,
            Replicas replicas,
            GroupOffsets groups,
            BackupParticipant participant,
            ControllerClient brokers,
            CutLeader leader) {
        this.context = context;
        this.takeover = new StateTakeover(context, replicas);
        this.unknown = new UnknownTopics(context, takeover);
        this.metadata = new MetadataBackups(context, takeover);
        this.offsets = new OffsetBackups(context, replicas, groups, brokers, takeover);
        this.participant = participant;
        this.cuts = new CutBackups(context, brokers, leader, takeover, metadata::hasSaved);
        this.kept = new KeptTopics(context);
        TierSettings settings = context.tier().settings();
        this.audit = new StateAudit(
                context,
                () -> Stream.concat(metadata.folders(), offsets.folders()).toList());
        this.tasks = List.of(
                task(settings.pollMs(), "check the cluster's state in", audit::poll),
                task(settings.pollMs(), "save the cluster's state to", metadata::poll),
                task(
                        Math.min(settings.pollMs(), settings.backupIntervalMs()),
                        "save the offsets of groups to",
                        offsets::poll),
                task(settings.pollMs(), "save a cut to", this::pollCuts),
                task(settings.pollMs(), "mark a deleted topic in", kept::poll),
                task(settings.pollMs(), "look for lost topics in", unknown::poll),
                task(settings.pollMs(), "delete old revisions from", this::sweepFolders),
                task(MARK_RENEWAL_MS, "renew the cluster's mark in", this::renewMark),
                task(
                        settings.sweepIntervalMs(),
                        "delete an undeleted topic's old objects from",
                        new InheritedObjects(context)::sweep));
    }

    private CompletableFuture<Void> renewMark() {
        if (!(context.tier().environment().objectStore() instanceof ClusterStore own)) {
            return completedFuture(null);
        }
        return context.call(store -> {
                    own.renewMark();
                    return own;
                })
                .thenRun(() -> {});
    }

    private CompletableFuture<Void> pollCuts() {
        participant.poll();
        return cuts.poll();
    }

    /** Takes one folder at a time, and stops at the first failure. */
    private CompletableFuture<Void> sweepFolders() {
        CompletableFuture<?> done = completedFuture(null);
        for (String folder : context.writer().dueFolders(context.tier().elapsedMs())) {
            done = done.thenCompose(nothing -> context.call(store -> {
                context.writer().sweep(store, folder, context.tier().elapsedMs());
                return folder;
            }));
        }
        return done.thenRun(() -> {});
    }

    /** Call once the metadata is loaded. */
    public void start() {
        tasks.forEach(task -> task.start(0));
    }

    /** Has the cluster save a last cut before this broker stops. Call it on the metadata loop. Takes a few seconds at most, and never fails. */
    public CompletableFuture<?> prepareStop() {
        return cuts.requestLast();
    }

    /** Answers a step of a cut. Never fails. */
    public CompletableFuture<TakeCutResponse> handle(TakeCutRequest request) {
        return request.step() == CutStep.REQUEST.code
                ? context.loop()
                        .call(cuts::takeSoon)
                        .thenApply(ended -> TakeCutResponse.builder().build())
                : participant.handle(request);
    }

    public void stop() {
        tasks.forEach(PeriodicTask::stop);
    }

    /** The age of this broker's oldest unsaved change as of the last poll, in milliseconds. */
    public long behindMs() {
        return Math.max(metadata.behindMs(), offsets.behindMs());
    }

    /** The age of the cut that a restore would take, in milliseconds; 0 if the cluster needs none. */
    public long cutAgeMs() {
        return participant.ageMs();
    }

    /** Checks one saved object. Call it on the metadata loop. */
    public CompletableFuture<Void> spotCheck() {
        return audit.spotCheck();
    }

    /** Call it on the metadata loop. */
    public List<BackupAlert> alerts() {
        return Stream.of(problem().stream(), oldCut().stream(), takeover.alerts().stream(), unknown.alerts().stream())
                .flatMap(alerts -> alerts)
                .toList();
    }

    private Optional<BackupAlert> oldCut() {
        long ageMs = cutAgeMs();
        return cuts.obstacle()
                .filter(obstacle -> ageMs > context.tier().settings().maxLagMs())
                .map(obstacle -> new BackupAlert(
                        BackupAlert.Kind.BACKUP_CUT_OLD,
                        "",
                        "a restore would lack the transactions of the last " + ageMs / 60_000 + " minutes, because "
                                + obstacle));
    }

    private Optional<BackupAlert> problem() {
        long lagMs = behindMs();
        return audit.problem()
                .map(problem -> new BackupAlert(BackupAlert.Kind.BACKUP_FAILING, "", problem))
                .or(() -> lagMs > context.tier().settings().maxLagMs()
                        ? Optional.of(BackupAlert.behind("", lagMs))
                        : Optional.empty());
    }

    /** The deleted topics in their waiting time, if this broker leads the metadata. Call it on the metadata loop. */
    public List<Undoable> undoable() {
        return kept.undoable();
    }

    /** Unlike {@link #behindMs}, this covers every change that the broker knew before the call. */
    public CompletableFuture<Status> status() {
        return completedFuture(offsets)
                .thenComposeAsync(OffsetBackups::isCaughtUp, context.loop())
                .thenCombineAsync(context.loop().call(this::cutBehindMs), this::status, context.loop());
    }

    private CompletableFuture<Long> cutBehindMs() {
        return BackupScope.isNeeded(context)
                ? participant.isCaughtUp().thenApply(isCaughtUp -> isCaughtUp ? 0 : Math.max(1, cutAgeMs()))
                : completedFuture(-1L);
    }

    private Status status(boolean hasAllOffsets, long cutBehindMs) {
        long clusterMs = metadata.isCaughtUp() && !audit.isInDoubt() ? 0 : Math.max(1, metadata.behindMs());
        return new Status(
                context.leaderTerm().get().isPresent() ? clusterMs : -1,
                hasAllOffsets && !audit.isInDoubt() ? 0 : Math.max(1, offsets.behindMs()),
                context.layers().apply(context.image()).value(UploadProperties.BACKUP_USERS),
                cutBehindMs,
                cuts.obstacle().orElse(null),
                cuts.oldestKeptMs());
    }

    /** Reads a running cluster's saved state and offsets, and names the objects that are corrupt or missing. Blocks. */
    public static List<String> verify(ObjectStore store, MetadataImage image, ConfigLayers layers) throws IOException {
        List<String> problems = new ArrayList<>(OffsetFolders.problems(
                OffsetFolders.readAll(store, image.clusterId()),
                ClusterState.of(image, layers).offsetFolders()));
        if (!image.backupId().equals(ZERO_UUID)) {
            try {
                ClusterState.decode(new Backups(store).cluster(image.clusterId(), image.backupId()), problems::add);
            } catch (CorruptObjectException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        return problems;
    }

    private PeriodicTask task(long delayMs, String what, Supplier<CompletableFuture<Void>> poll) {
        return PeriodicTask.everyAsync(
                context.loop(), delayMs, () -> poll.get().exceptionally(failure -> report(what, failure)));
    }

    private @Nullable Void report(String what, Throwable failure) {
        Throwable cause = failure.getCause();
        // A coordinator or metadata leader that is loading or has just moved saves next time.
        if (!(cause instanceof CoordinatorException || cause instanceof ApiException)) {
            context.tier()
                    .logThrottle()
                    .log(
                            LOG.atWarn(),
                            "Failed to " + what + " the object store, and will retry: {}",
                            String.valueOf(cause));
        }
        return null;
    }
}
