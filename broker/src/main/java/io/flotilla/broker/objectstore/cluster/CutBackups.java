package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.message.SavedCut;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the metadata leader take one cut at a time, and save it once the store has its records. Runs on the metadata loop. */
final class CutBackups {
    private static final Logger LOG = LoggerFactory.getLogger(CutBackups.class);
    /** A failed attempt may have held commits for long, so the next one waits for this part of the interval. */
    private static final int RETRIES_PER_INTERVAL = 4;

    /** A cut that waits for its uploads. {@code revision} is that of the metadata after it. */
    private record Pending(CutAttempt attempt, SavedCut cut, Revision revision) {}

    private final BackupContext context;
    private final ControllerClient client;
    private final LeaderTable leaders;
    private final StateTakeover takeover;
    private final LongPredicate isMetadataSaved;

    private @Nullable Pending pending;
    /** In monotonic time. */
    private long nextMs = Long.MIN_VALUE;

    private @Nullable String obstacle;

    /** @param isMetadataSaved whether the store has the topics' definitions as of a metadata offset */
    CutBackups(
            BackupContext context,
            ControllerClient client,
            LeaderTable leaders,
            StateTakeover takeover,
            LongPredicate isMetadataSaved) {
        this.context = context;
        this.client = client;
        this.leaders = leaders;
        this.takeover = takeover;
        this.isMetadataSaved = isMetadataSaved;
    }

    /** What has kept this metadata leader from saving a newer cut, in words for the operator. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** Takes or saves a cut if that is due. Calls must not overlap. */
    CompletableFuture<Void> poll() {
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        if (revision == null || image.backupId().equals(ZERO_UUID) || !CutScope.isNeeded(context)) {
            pending = null;
            obstacle = null;
            return completedFuture(null);
        }
        CompletableFuture<Void> done;
        if (pending != null && pending.revision().term() == revision.term()) {
            done = saveOnceUploaded(pending);
        } else if (context.tier().elapsedMs() >= nextMs) {
            done = take(revision.term());
        } else {
            return completedFuture(null);
        }
        return done.exceptionallyAsync(this::abandon, context.loop());
    }

    private CompletableFuture<Void> take(int term) {
        pending = null;
        nextMs = context.tier().elapsedMs() + context.tier().settings().cutIntervalMs();
        long id = context.tier().environment().random().newGenerator().nextLong(1, Long.MAX_VALUE);
        CutAttempt attempt = new CutAttempt(context, client, id);
        return attempt.take(leaders)
                .thenAccept(cut -> pending = new Pending(
                        attempt,
                        cut,
                        context.tier().revision(term, context.image().offset())));
    }

    private CompletableFuture<Void> saveOnceUploaded(Pending next) {
        return next.attempt().pollUploads().thenCompose(uploading -> {
            if (uploading.isEmpty() && isMetadataSaved.test(next.revision().position())) {
                return save(next);
            }
            obstacle = uploading.orElse("the topics' definitions are not saved yet");
            return completedFuture(null);
        });
    }

    private CompletableFuture<Void> save(Pending next) {
        String folder =
                CutFolder.prefix(context.image().clusterId(), context.image().backupId());
        return takeover.ensure(folder, PartitionId.METADATA, next.revision().term())
                .thenCompose(nothing -> context.call(store -> {
                    CutFolder.save(store, context.writer(), folder, next.revision(), next.cut());
                    return folder;
                }))
                .thenCompose(saved -> {
                    pending = null;
                    obstacle = null;
                    return next.attempt().announce();
                })
                .thenRun(() -> {});
    }

    private @Nullable Void abandon(Throwable failure) {
        pending = null;
        obstacle = String.valueOf(Futures.cause(failure).getMessage());
        nextMs = context.tier().elapsedMs() + context.tier().settings().cutIntervalMs() / RETRIES_PER_INTERVAL;
        LOG.debug("A cut is void, and the next one follows: {}", obstacle);
        return null;
    }
}
