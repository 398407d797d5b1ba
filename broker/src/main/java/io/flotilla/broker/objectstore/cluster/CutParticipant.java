package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.PackedOffsets;
import io.flotilla.broker.objectstore.cluster.GroupOffsets.Reading;
import io.flotilla.broker.objectstore.write.CutUpload;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Coordinator;
import io.flotilla.wire.message.TakeCutResponse.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the {@link CutStep}s for what one broker leads, and tells how far the saved cut is behind that. Runs on the metadata loop. */
public final class CutParticipant {
    private static final long NO_CUT = 0;

    /** What this broker has added to one cut. */
    private static final class Part {
        final long cutId;
        /** In monotonic time. */
        final long takenMs;

        /** Until the leaders are confirmed. */
        List<Reading> unconfirmed = List.of();

        List<PackedOffsets> offsets = List.of();
        List<CutUpload> uploads = List.of();
        boolean isMarked;

        Part(long cutId, long takenMs) {
            this.cutId = cutId;
            this.takenMs = takenMs;
        }
    }

    private final BackupContext context;
    private final Replicas replicas;
    private final TransactionCoordinators transactions;
    private final GroupOffsets groups;
    private final Supplier<@Nullable TieredPartitions> partitions;

    private Part latest;
    /** Without a saved cut, an empty part from when the cluster began to need one. Null while it needs none. */
    private volatile @Nullable Part saved;

    /** @param partitions null until the metadata is loaded */
    public CutParticipant(
            BackupContext context,
            Replicas replicas,
            TransactionCoordinators transactions,
            GroupOffsets groups,
            Supplier<@Nullable TieredPartitions> partitions) {
        this.context = context;
        this.replicas = replicas;
        this.transactions = transactions;
        this.groups = groups;
        this.partitions = partitions;
        this.latest = new Part(NO_CUT, context.tier().elapsedMs());
    }

    /** Never fails. Any thread. */
    public CompletableFuture<TakeCutResponse> handle(TakeCutRequest request) {
        return completedFuture(request)
                .thenComposeAsync(this::run, context.loop())
                .exceptionally(failure -> TakeCutResponse.builder()
                        .failure(String.valueOf(Futures.cause(failure).getMessage()))
                        .build());
    }

    private CompletableFuture<TakeCutResponse> run(TakeCutRequest request) {
        long id = request.cutId();
        CutStep step = CutStep.of(request.step()).orElseThrow();
        if (latest.cutId != id && step != CutStep.WATCH) {
            latest = new Part(id, context.tier().elapsedMs());
        }
        Part part = latest;
        TakeCutResponse.Builder response = TakeCutResponse.builder();
        CompletableFuture<?> done = switch (step) {
            case HOLD_COMMITS ->
                askCoordinators(each -> transactions.holdCommits(each, id, request.holdMs()), response);
            case READ_OFFSETS -> {
                part.unconfirmed = read();
                yield request.defers()
                        ? Futures.gather(part.unconfirmed, Reading::read)
                        : confirmOffsets(part).thenAccept(readings -> list(readings, response));
            }
            case MARK_LOGS ->
                request.defers()
                        ? mark(part)
                        : mark(part).thenCompose(nothing -> confirmMarks(part)).thenAccept(response::marks);
            case RELEASE -> {
                var released = askCoordinators(each -> transactions.releaseCommits(each, id), response);
                yield request.defers()
                        ? CompletableFuture.allOf(
                                released,
                                confirmOffsets(part).thenAccept(response::readings),
                                confirmMarks(part).thenAccept(response::marks))
                        : released;
            }
            case POLL_UPLOADS -> completedFuture(describeUploads(part, response));
            case SAVED -> {
                saved = part;
                yield completedFuture(response);
            }
            case WATCH -> askCoordinators(each -> completedFuture(true), response);
            case REQUEST -> throw new IllegalArgumentException("only the metadata leader takes cuts");
        };
        return done.thenApply(nothing -> response.build());
    }

    /** Lists the transaction coordinators here that answer true. */
    private CompletableFuture<?> askCoordinators(
            Function<PartitionId, CompletableFuture<Boolean>> question, TakeCutResponse.Builder response) {
        List<PartitionId> led = led(CutScope.transactionCoordinators(context.image()));
        return Futures.gather(led, question)
                .thenAcceptAsync(
                        answers -> {
                            List<Coordinator> found = new ArrayList<>();
                            for (int i = 0; i < led.size(); i++) {
                                PartitionId id = led.get(i);
                                if (answers.get(i)) {
                                    found.add(new Coordinator(id.topicId(), id.partition(), highWatermark(id)));
                                }
                            }
                            response.coordinators(found);
                        },
                        context.loop());
    }

    private List<PartitionId> led(List<PartitionId> coordinators) {
        return coordinators.stream()
                .filter(id -> {
                    ReplicaView replica = replicas.get(id);
                    return replica != null && replica.isLeading();
                })
                .toList();
    }

    private long highWatermark(PartitionId coordinator) {
        return Objects.requireNonNull(replicas.get(coordinator), "a coordinator has moved")
                .highWatermark();
    }

    private List<Reading> read() {
        CutScope scope = CutScope.of(context);
        Map<String, UUID> topics = scope.covered().stream().collect(Collectors.toMap(TopicInfo::name, TopicInfo::id));
        return led(scope.groupCoordinators()).stream()
                .map(id ->
                        groups.readForCut(Objects.requireNonNull(scope.image().topic(id.topicId())), id, topics))
                .toList();
    }

    private CompletableFuture<List<TakeCutResponse.Reading>> confirmOffsets(Part part) {
        List<Reading> readings = part.unconfirmed;
        part.unconfirmed = List.of();
        return Futures.gather(readings, Reading::confirmed)
                .thenApplyAsync(
                        offsets -> {
                            part.offsets = offsets;
                            List<TakeCutResponse.Reading> confirmed = new ArrayList<>();
                            for (int i = 0; i < readings.size(); i++) {
                                PartitionId id = readings.get(i).coordinator();
                                confirmed.add(new TakeCutResponse.Reading(
                                        id.topicId(),
                                        id.partition(),
                                        highWatermark(id),
                                        offsets.get(i).bytes()));
                            }
                            return confirmed;
                        },
                        context.loop());
    }

    /** For a metadata leader of release 0.9.0, during a rolling upgrade. */
    private static void list(List<TakeCutResponse.Reading> readings, TakeCutResponse.Builder response) {
        List<Offset> offsets = new ArrayList<>();
        for (TakeCutResponse.Reading reading : readings) {
            new PackedOffsets(reading.offsets())
                    .forEach((group, topicId, partition, offset, metadata, shared) ->
                            offsets.add(new Offset(group, topicId, partition, offset, metadata, shared)));
        }
        response.offsets(offsets)
                .coordinators(readings.stream()
                        .map(each -> new Coordinator(each.topicId(), each.partition(), each.highWatermark()))
                        .toList());
    }

    private CompletableFuture<Void> mark(Part part) {
        Set<UUID> topics = coveredTopics();
        return startedPartitions()
                .markForCut(topics::contains)
                .thenAcceptAsync(
                        uploads -> {
                            part.uploads = uploads;
                            part.isMarked = true;
                        },
                        context.loop());
    }

    private CompletableFuture<List<TakeCutResponse.Mark>> confirmMarks(Part part) {
        if (part.uploads.isEmpty()) {
            return completedFuture(List.of());
        }
        return startedPartitions()
                .confirmMarks(part.uploads)
                .thenApplyAsync(
                        uploads -> {
                            part.uploads = uploads;
                            return uploads.stream().map(CutUpload::mark).toList();
                        },
                        context.loop());
    }

    private TieredPartitions startedPartitions() {
        return Objects.requireNonNull(partitions.get(), "a broker is starting");
    }

    private Set<UUID> coveredTopics() {
        return CutScope.of(context).covered().stream().map(TopicInfo::id).collect(Collectors.toSet());
    }

    private static TakeCutResponse.Builder describeUploads(Part part, TakeCutResponse.Builder response) {
        if (!part.isMarked) {
            return response.failure("a broker has restarted or joined another cut");
        }
        for (CutUpload upload : part.uploads) {
            String obstacle = upload.obstacle();
            String failure = upload.failure();
            if (failure != null) {
                return response.failure(failure);
            } else if (obstacle != null) {
                response.uploading(obstacle);
            }
        }
        return response;
    }

    /** Notes whether the cluster needs cuts. */
    void poll() {
        if (!CutScope.isNeeded(context)) {
            saved = null;
        } else if (saved == null) {
            saved = new Part(NO_CUT, context.tier().elapsedMs());
        }
    }

    /** The age of the cut that a restore would take, in milliseconds; at most the time since this broker started. Any thread. */
    long ageMs() {
        Part part = saved;
        return part == null ? 0 : context.tier().elapsedMs() - part.takenMs;
    }

    /** Whether the saved cut has all transactions and offsets of what this broker leads. Completes on any thread. */
    CompletableFuture<Boolean> isCaughtUp() {
        TieredPartitions led = partitions.get();
        Part part = saved;
        if (led == null || part == null || part.cutId == NO_CUT) {
            return completedFuture(false);
        }
        Set<UUID> topics = coveredTopics();
        return led.areUnchangedSince(part.uploads, topics::contains)
                .thenCombine(
                        Futures.gather(read(), Reading::confirmed),
                        (unchanged, offsets) -> unchanged && offsets.equals(part.offsets))
                .exceptionally(failure -> false);
    }
}
