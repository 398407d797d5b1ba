package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.PackedCut;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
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

    /** A cut that waits for its uploads. {@code image} is the metadata after it, and {@code revision} its revision. */
    private record Pending(CutAttempt attempt, PackedCut cut, MetadataImage image, Revision revision) {}

    private final BackupContext context;
    private final ControllerClient client;
    private final LeaderTable leaders;
    private final StateTakeover takeover;
    private final LongPredicate isMetadataSaved;
    private final CutExpiry expiry;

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
        this.expiry = new CutExpiry(context);
    }

    /** What has kept this metadata leader from saving a newer cut, in words for the operator. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** See {@link CutExpiry#oldestMs}. */
    long oldestKeptMs() {
        return expiry.oldestMs();
    }

    /** Takes, saves or deletes cuts if that is due. Calls must not overlap. */
    CompletableFuture<Void> poll() {
        return advance().thenComposeAsync(nothing -> expiry.poll(), context.loop());
    }

    private CompletableFuture<Void> advance() {
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        if (revision == null
                || image.backupId().equals(ZERO_UUID)
                || !(CutScope.isNeeded(context) || CutScope.isKept(context))) {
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
                        context.image(),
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
        return saveAsNewest(next)
                .thenCompose(saved -> keep(next))
                .thenCompose(saved -> {
                    pending = null;
                    obstacle = null;
                    return next.attempt().announce();
                })
                .thenRun(() -> {});
    }

    /** Without transactions, a restore of the newest state takes all that is saved, and must find no cut. */
    private CompletableFuture<?> saveAsNewest(Pending next) {
        if (!context.tier().hasTransactions()) {
            return completedFuture(null);
        }
        String folder = CutFolder.prefix(next.image().clusterId(), next.image().backupId());
        boolean packs = context.tier().allows(FormatGate.CUT_HISTORY);
        return takeover.ensure(folder, PartitionId.METADATA, next.revision().term())
                .thenCompose(nothing -> context.call(store -> {
                    if (packs) {
                        CutFolder.save(store, context.writer(), folder, next.revision(), next.cut());
                    } else {
                        CutFolder.save(
                                store,
                                context.writer(),
                                folder,
                                next.revision(),
                                next.cut().unpack());
                    }
                    return folder;
                }));
    }

    private CompletableFuture<Void> keep(Pending next) {
        MetadataImage image = next.image();
        if (!CutScope.isKept(context) || !image.features().allows(FormatGate.CUT_HISTORY)) {
            return completedFuture(null);
        }
        ConfigLayers layers = context.layers().apply(image);
        return context.call(store -> {
                    Map<UUID, SavedTopic> topics = new LinkedHashMap<>();
                    for (SavedCut.Topic topic : next.cut().marks().topics()) {
                        TopicInfo info = Objects.requireNonNull(image.topic(topic.topicId()));
                        topics.put(info.id(), MetadataBackups.describe(info, image, layers));
                    }
                    new CutHistory(store, image.clusterId(), image.backupId()).save(next.cut(), topics);
                    return next.cut().marks().takenMs();
                })
                .thenAccept(expiry::saved);
    }

    private @Nullable Void abandon(Throwable failure) {
        pending = null;
        obstacle = String.valueOf(Futures.cause(failure).getMessage());
        nextMs = context.tier().elapsedMs() + context.tier().settings().cutIntervalMs() / RETRIES_PER_INTERVAL;
        LOG.debug("A cut is void, and the next one follows: {}", obstacle);
        return null;
    }
}
