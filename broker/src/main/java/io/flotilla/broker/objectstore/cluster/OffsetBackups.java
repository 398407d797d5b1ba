package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.cut.OffsetReader;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.cluster.GroupOffsets.Positions;
import io.flotilla.broker.objectstore.cluster.StateAudit.SavedFolder;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.broker.resume.SafeProgress;
import io.flotilla.broker.resume.UnsavedRecords;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedOffsets.Offset;
import io.flotilla.wire.message.SavedOffsets.Start;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has each coordinator of this broker save its groups' offsets in saved topics, if they changed. Runs on the metadata loop. */
final class OffsetBackups {
    /** A coordinator at one moment. Its offsets in these topics stay the same while all of this does. */
    private record Coordinator(TopicInfo internal, PartitionId id, Revision revision, Map<String, UUID> topics) {}

    /** What a save holds: the newest positions, and by group the safe offsets, to which a restore without a cut rewinds. */
    private record Content(Positions newest, Map<String, GroupProgress> safe) {
        boolean hasRewinds() {
            return !safe.equals(newest.offsets());
        }
    }

    /** {@code content} is null while a save is under way or has failed: it may have taken effect. */
    private record Saved(
            Coordinator coordinator, @Nullable Content content, SafeProgress<String, GroupProgress> safe, long nextMs) {
        boolean isFinalFor(Coordinator now) {
            return coordinator.equals(now) && content != null && !content.hasRewinds();
        }
    }

    private record Reading(Coordinator coordinator, Positions positions, SafeProgress<String, GroupProgress> safe) {}

    /** Unpacked and encoded, these many packed bytes take about a megabyte. */
    private static final int LARGE_BYTES = 50_000;

    /** Only one large coordinator at a time has its offsets unpacked. */
    private final Slots largeCalls = new Slots(1);

    private final BackupContext context;
    private final Replicas replicas;
    private final GroupOffsets groups;
    private final BackupSurvey survey;
    private final StateTakeover takeover;

    /** Only of the coordinators' current terms. */
    private final Map<PartitionId, Saved> saved = new HashMap<>();

    /** When a poll first saw a coordinator's unsaved change, in monotonic time. */
    private final Map<PartitionId, Long> changedMs = new ConcurrentHashMap<>();

    /** The topics whose records are saved, as of {@link #imageOffset}. */
    private Map<String, UUID> topics = Map.of();

    private long imageOffset = -1;

    OffsetBackups(
            BackupContext context,
            Replicas replicas,
            GroupOffsets groups,
            ControllerClient brokers,
            StateTakeover takeover) {
        this.context = context;
        this.replicas = replicas;
        this.groups = groups;
        this.takeover = takeover;
        this.survey = new BackupSurvey(context, brokers);
    }

    /** Saves what has changed and is due. Completes once every coordinator has tried, and fails if one did. Calls must not overlap. */
    CompletableFuture<Void> poll() {
        long now = context.tier().elapsedMs();
        List<Coordinator> changed = changed();
        changedMs.keySet().retainAll(changed.stream().map(Coordinator::id).toList());
        List<CompletableFuture<Reading>> readings = new ArrayList<>();
        for (Coordinator coordinator : changed) {
            changedMs.putIfAbsent(coordinator.id(), now);
            Saved last = saved.get(coordinator.id());
            if (last == null || now >= last.nextMs()) {
                readings.add(read(coordinator)
                        .thenComposeAsync(
                                positions -> safeOffsets(coordinator, positions)
                                        .thenApply(safe -> new Reading(coordinator, sharing(last, positions), safe)),
                                context.loop()));
            }
        }
        if (readings.isEmpty()) {
            return completedFuture(null);
        }
        // One survey serves all coordinators, and must follow their reads.
        CompletableFuture<UnsavedRecords> unsaved = Futures.gather(
                        readings,
                        reading -> reading.handle((read, failure) ->
                                failure == null && !read.positions().offsets().isEmpty()))
                .thenComposeAsync(
                        hasOffsets -> hasOffsets.contains(true) ? survey.run() : completedFuture(UnsavedRecords.NONE),
                        context.loop());
        return unsaved.thenComposeAsync(
                        records ->
                                Futures.gather(readings, reading -> reading.thenCompose(read -> save(read, records))),
                        context.loop())
                .thenRun(() -> {});
    }

    /** What this broker's coordinators have saved. */
    Stream<SavedFolder> folders() {
        return saved.values().stream()
                .filter(last -> last.content() != null)
                .map(Saved::coordinator)
                .map(coordinator -> new SavedFolder(
                        prefix(coordinator), () -> revisionIfSaved(coordinator.id()), () -> forget(coordinator.id())));
    }

    private Optional<Revision> revisionIfSaved(PartitionId id) {
        return Optional.ofNullable(saved.get(id))
                .filter(last -> last.content() != null)
                .map(last -> last.coordinator().revision());
    }

    private void forget(PartitionId id) {
        saved.computeIfPresent(id, (same, last) -> new Saved(last.coordinator(), null, last.safe(), Long.MIN_VALUE));
    }

    /** Several states wait to become safe, and most groups are the same in all. */
    private static Positions sharing(@Nullable Saved last, Positions now) {
        if (last == null || last.content() == null) {
            return now;
        }
        Map<String, GroupProgress> before = last.content().newest().offsets();
        Map<String, GroupProgress> shared = new LinkedHashMap<>(now.offsets());
        shared.replaceAll((group, progress) -> progress.equals(before.get(group)) ? before.get(group) : progress);
        return new Positions(shared, now.starts());
    }

    private CompletableFuture<SafeProgress<String, GroupProgress>> safeOffsets(
            Coordinator coordinator, Positions positions) {
        Saved last = saved.get(coordinator.id());
        String prefix = prefix(coordinator);
        return last != null
                        && last.coordinator().revision().term()
                                == coordinator.revision().term()
                ? completedFuture(last.safe())
                : takeover.ensure(
                                prefix, coordinator.id(), coordinator.revision().term())
                        .thenCompose(nothing -> call(
                                positions,
                                store -> new SafeProgress<>(
                                        GroupProgress.rewound(OffsetFolders.read(store, context.writer(), prefix)),
                                        GroupProgress.NOTHING)));
    }

    /** Runs a call that unpacks about as many offsets as these. */
    private <T> CompletableFuture<T> call(Positions positions, StoreCalls.Call<T> call) {
        long bytes = positions.offsets().values().stream()
                .mapToLong(progress -> progress.offsets().bytes().length)
                .sum();
        return bytes < LARGE_BYTES ? context.call(call) : largeCalls.run(context.loop(), () -> context.call(call));
    }

    private String prefix(Coordinator coordinator) {
        return OffsetFolders.prefix(
                context.image().clusterId(),
                coordinator.internal(),
                coordinator.id().partition());
    }

    /** The age of the oldest change that a poll has seen and not saved, in milliseconds. Any thread. */
    long behindMs() {
        long now = context.tier().elapsedMs();
        return now - changedMs.values().stream().reduce(now, Math::min);
    }

    /** Whether the store has the offsets of this moment. It compares them, because idle consumers commit the same ones again. */
    CompletableFuture<Boolean> isCaughtUp() {
        return Futures.gather(
                        changed(),
                        coordinator -> read(coordinator)
                                .handleAsync(
                                        (positions, failure) -> failure == null
                                                && isSaved(coordinator, new Content(positions, positions.offsets())),
                                        context.loop()))
                .thenApply(each -> !each.contains(false));
    }

    private List<Coordinator> changed() {
        MetadataImage image = context.image();
        if (image.offset() != imageOffset) {
            ConfigLayers layers = context.layers().apply(image);
            Map<String, UUID> now = image.topics().stream()
                    .filter(topic -> BackupMode.of(topic, layers).isSaved())
                    .collect(Collectors.toMap(TopicInfo::name, TopicInfo::id));
            // The same object makes the comparisons below cheap.
            topics = now.equals(topics) ? topics : now;
            imageOffset = image.offset();
        }
        List<Coordinator> changed = new ArrayList<>();
        for (TopicInfo internal : OffsetReader.topics(image)) {
            for (int partition = 0; partition < internal.partitions(); partition++) {
                PartitionId id = new PartitionId(internal.id(), partition);
                ReplicaView replica = replicas.get(id);
                if (replica == null || !replica.isLeading()) {
                    saved.remove(id);
                    continue;
                }
                Coordinator now = new Coordinator(
                        internal, id, context.tier().revision(replica.term(), replica.highWatermark()), topics);
                Saved last = saved.computeIfPresent(
                        id,
                        (same, earlier) -> earlier.coordinator().revision().term()
                                        == now.revision().term()
                                ? earlier
                                : null);
                if (last == null ? !topics.isEmpty() : !last.isFinalFor(now)) {
                    changed.add(now);
                }
            }
        }
        return changed;
    }

    private CompletableFuture<Positions> read(Coordinator coordinator) {
        return groups.read(coordinator.internal(), coordinator.id(), coordinator.topics());
    }

    private boolean isSaved(Coordinator coordinator, Content content) {
        Saved last = saved.get(coordinator.id());
        return last != null && content.equals(last.content());
    }

    private CompletableFuture<Void> save(Reading reading, UnsavedRecords unsaved) {
        Coordinator coordinator = reading.coordinator();
        Content content = new Content(
                reading.positions(), reading.safe().advance(reading.positions().offsets(), unsaved));
        // Coordinators become due together, so that they share a survey.
        long intervalMs = context.tier().settings().backupIntervalMs();
        long nextMs = (Math.floorDiv(context.tier().elapsedMs(), intervalMs) + 1) * intervalMs;
        CompletableFuture<?> stored =
                isSaved(coordinator, content) ? completedFuture(content) : store(coordinator, content);
        saved.put(coordinator.id(), new Saved(coordinator, null, reading.safe(), nextMs));
        return stored.thenRun(() -> {
            saved.put(coordinator.id(), new Saved(coordinator, content, reading.safe(), nextMs));
            changedMs.remove(coordinator.id());
        });
    }

    /** Coordinators forget a deleted topic at once, so its offsets are carried over from the last save while the topic is kept. */
    private CompletableFuture<?> store(Coordinator coordinator, Content content) {
        // Taken after the read, so that it has every deletion that the coordinator knew.
        MetadataImage image = context.image();
        String prefix = prefix(coordinator);
        long nowMs = context.nowMs();
        long position = image.features().allows(FormatGate.TRANSACTION_CUTS)
                ? coordinator.revision().position()
                : 0;
        Positions positions = content.newest();
        return call(positions, store -> {
            List<Offset> offsets = new ArrayList<>();
            positions
                    .offsets()
                    .forEach((group, progress) -> progress.addTo(
                            offsets,
                            group,
                            Objects.requireNonNull(content.safe().get(group))));
            List<Start> starts = new ArrayList<>(positions.starts());
            if (image.remoteDeletions().stream().anyMatch(image::isKept)) {
                SavedOffsets last = OffsetFolders.readSaved(store, context.writer(), prefix);
                carryOver(last.offsets(), offsets, offset -> image.isKept(offset.topicId()));
                carryOver(last.starts(), starts, start -> image.isKept(start.topicId()));
            }
            OffsetFolders.save(
                    store,
                    context.writer(),
                    prefix,
                    coordinator.revision(),
                    new SavedOffsets(offsets, nowMs, true, true, position, starts));
            return prefix;
        });
    }

    private static <T> void carryOver(List<T> last, List<T> next, Predicate<T> isKept) {
        next.removeIf(isKept);
        last.stream().filter(isKept).forEach(next::add);
    }
}
