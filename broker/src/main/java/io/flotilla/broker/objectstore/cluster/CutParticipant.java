package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.write.CutUpload;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Coordinator;
import io.flotilla.wire.message.TakeCutResponse.Offset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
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

        List<Offset> offsets = List.of();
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
        if (latest.cutId != id) {

            latest = new Part(id, context.tier().elapsedMs());
        }
        Part part = latest;
        TakeCutResponse.Builder response = TakeCutResponse.builder();
        CompletableFuture<TakeCutResponse.Builder> done = switch (step) {
            case HOLD_COMMITS ->
                transactions.holdCommits(id).thenApply(held -> response.coordinators(coordinators(held)));
            case READ_OFFSETS -> readOffsets(part, response);
            case MARK_LOGS -> mark(part).thenApply(response::marks);
            case RELEASE ->
                transactions.releaseCommits(id).thenApply(held -> response.coordinators(coordinators(held)));
            case POLL_UPLOADS -> completedFuture(describeUploads(part, response));
            case SAVED -> {
                saved = part;
                yield completedFuture(response);
            }
        };
        return done.thenApply(TakeCutResponse.Builder::build);
    }

    private List<Coordinator> coordinators(List<Integer> numbers) {
        TopicInfo topic = context.image().topic(TransactionCoordinators.TOPIC);
        return topic == null
                ? List.of()
                : numbers.stream()
                        .map(number -> new Coordinator(topic.id(), number, -1))
                        .toList();
    }

    private CompletableFuture<TakeCutResponse.Builder> readOffsets(Part part, TakeCutResponse.Builder response) {
        List<PartitionId> led = ledGroupCoordinators();
        return read(led)
                .thenApplyAsync(
                        offsets -> {
                            part.offsets = offsets;
                            return response.offsets(offsets)
                                    .coordinators(led.stream()
                                            .map(id -> new Coordinator(
                                                    id.topicId(),
                                                    id.partition(),
                                                    Objects.requireNonNull(
                                                                    replicas.get(id), "a group coordinator has moved")
                                                            .highWatermark()))
                                            .toList());
                        },
                        context.loop());
    }

    private List<PartitionId> ledGroupCoordinators() {
        return CutScope.partitions(GroupOffsets.topics(context.image())).stream()
                .filter(id -> {
                    ReplicaView replica = replicas.get(id);
                    return replica != null && replica.isLeading();
                })
                .toList();
    }

    private CompletableFuture<List<Offset>> read(List<PartitionId> coordinators) {
        MetadataImage image = context.image();
        Map<String, UUID> topics =
                CutScope.of(context).covered().stream().collect(Collectors.toMap(TopicInfo::name, TopicInfo::id));
        return Futures.gather(coordinators, id -> {
                    TopicInfo internal = Objects.requireNonNull(image.topic(id.topicId()));
                    boolean shared = GroupOffsets.isShared(internal);
                    return groups.read(internal, id, topics)
                            .thenApply(positions -> positions.offsets().stream()
                                    .map(each -> new Offset(
                                            each.group(),
                                            each.topicId(),
                                            each.partition(),
                                            each.offset(),
                                            each.metadata(),
                                            shared))
                                    .toList());
                })
                .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
    }

    private CompletableFuture<List<TakeCutResponse.Mark>> mark(Part part) {
        Set<UUID> topics = coveredTopics();
        return Objects.requireNonNull(partitions.get(), "a broker is starting")
                .markForCut(topics::contains)
                .thenApplyAsync(
                        uploads -> {
                            part.uploads = uploads;
                            part.isMarked = true;
                            return uploads.stream().map(CutUpload::mark).toList();
                        },
                        context.loop());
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
                        read(ledGroupCoordinators()), (unchanged, offsets) -> unchanged && offsets.equals(part.offsets))
                .exceptionally(failure -> false);
    }
}
