package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.cut.CutPart;
import io.flotilla.broker.cut.CutParticipant;
import io.flotilla.broker.cut.CutScope;
import io.flotilla.broker.cut.CutStep;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.objectstore.write.CutUpload;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Takes part in the cuts of a backup, and tells how far the saved cut is behind what this broker leads. Runs on the metadata loop. */
public final class BackupParticipant {
    private static final long NO_CUT = 0;

    /** Its marks begin uploads. */
    private final class Part extends CutPart {
        /** In monotonic time. */
        final long takenMs = context.tier().elapsedMs();

        List<PackedOffsets> offsets = List.of();
        List<CutUpload> uploads = List.of();
        boolean isMarked;

        Part(long cutId) {
            super(cutId);
        }

        @Override
        protected CutScope scope() {
            return BackupScope.of(context);
        }

        @Override
        protected CompletableFuture<Void> mark() {
            Set<UUID> topics = coveredTopics();
            return startedPartitions()
                    .markForCut(topics::contains)
                    .thenAcceptAsync(
                            marked -> {
                                uploads = marked;
                                isMarked = true;
                            },
                            context.loop());
        }

        @Override
        protected CompletableFuture<List<TakeCutResponse.Mark>> confirmMarks() {
            if (uploads.isEmpty()) {
                return completedFuture(List.of());
            }
            return startedPartitions()
                    .confirmMarks(uploads)
                    .thenApplyAsync(
                            confirmed -> {
                                uploads = confirmed;
                                return confirmed.stream().map(CutUpload::mark).toList();
                            },
                            context.loop());
        }

        @Override
        protected void offsetsConfirmed(List<PackedOffsets> confirmed) {
            offsets = confirmed;
        }
    }

    private final BackupContext context;
    private final CutParticipant steps;
    private final Supplier<@Nullable TieredPartitions> partitions;

    private Part latest;
    /** Without a saved cut, an empty part from when the cluster began to need one. Null while it needs none. */
    private volatile @Nullable Part saved;

    /** @param partitions null until the metadata is loaded */
    public BackupParticipant(
            BackupContext context, CutParticipant steps, Supplier<@Nullable TieredPartitions> partitions) {
        this.context = context;
        this.steps = steps;
        this.partitions = partitions;
        this.latest = new Part(NO_CUT);
    }

    /** Never fails. Any thread. */
    CompletableFuture<TakeCutResponse> handle(TakeCutRequest request) {
        return steps.answer(() -> run(request));
    }

    private CompletableFuture<TakeCutResponse> run(TakeCutRequest request) {
        CutStep step = CutStep.of(request.step()).orElseThrow();
        if (latest.cutId() != request.cutId() && step != CutStep.WATCH) {
            latest = new Part(request.cutId());
        }
        TakeCutResponse.Builder response = TakeCutResponse.builder();
        return switch (step) {
            case POLL_UPLOADS ->
                completedFuture(describeUploads(latest, response).build());
            case SAVED -> {
                saved = latest;
                yield completedFuture(response.build());
            }
            default -> steps.run(request, latest);
        };
    }

    private TieredPartitions startedPartitions() {
        return Objects.requireNonNull(partitions.get(), "a broker is starting");
    }

    private Set<UUID> coveredTopics() {
        return BackupScope.of(context).covered().stream().map(TopicInfo::id).collect(Collectors.toSet());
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
        if (!BackupScope.isNeeded(context)) {
            saved = null;
        } else if (saved == null) {
            saved = new Part(NO_CUT);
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
        if (led == null || part == null || part.cutId() == NO_CUT) {
            return completedFuture(false);
        }
        Set<UUID> topics = coveredTopics();
        return led.areUnchangedSince(part.uploads, topics::contains)
                .thenCombine(
                        steps.offsets(BackupScope.of(context)),
                        (unchanged, offsets) -> unchanged && offsets.equals(part.offsets))
                .exceptionally(failure -> false);
    }
}
