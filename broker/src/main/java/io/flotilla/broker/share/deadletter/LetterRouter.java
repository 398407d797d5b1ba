package io.flotilla.broker.share.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.DerivedSettings;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.share.deadletter.DeadLetterBatch.Content;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies what each kind of dead-letter topic may take. A built-in topic takes copies up to its bound. If a named topic cannot take a
 * copy, it gets a pointer, and the built-in topic keeps a job that ran out of deliveries. Thread-safe.
 */
public record LetterRouter(
        MetadataCache metadata,
        Function<MetadataImage, ConfigLayers> layers,
        DeadLetterProducer producer,
        LetterSearch search,
        CopyRights rights,
        LogThrottle logThrottle)
        implements DeadLetterWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LetterRouter.class);
    private static final long MIN_BOUND_BYTES = 1 << 20;
    private static final long NOTICE_RETRY_MS = 500;
    private static final int NOTICE_RETRIES = 120;

    @Override
    public CompletionStage<Integer> write(
            String groupId, ReplicaView source, List<DeadLetter> letters, String topic, boolean copy) {
        return switch (TopicKind.of(topic)) {
            case DEAD_LETTERS -> keep(groupId, source, letters, topic);
            // An older broker would show the topic to everyone, and no topic can have a longer name.
            case REJECTIONS ->
                isUpgraded()
                                && BuiltInDeadLetterTopic.of(source.topic(), groupId)
                                        .fits()
                        ? producer.write(groupId, source, letters, topic, Content.POINTER)
                        : completedFuture(letters.size());
            case ORDINARY, COORDINATOR ->
                copy
                        ? copy(groupId, source, letters, topic)
                        : producer.write(groupId, source, letters, topic, Content.POINTER);
        };
    }

    private boolean isUpgraded() {
        return FormatGate.LETTERS_FOLLOW_JOBS.isOpenAt(
                metadata.image().features().formatVersion());
    }

    private CompletionStage<Integer> keep(String groupId, ReplicaView source, List<DeadLetter> letters, String topic) {
        TopicInfo target = metadata.image().topic(topic);
        if (target == null || !isUpgraded()) {
            return producer.write(groupId, source, letters, topic, Content.COPY);
        }
        long bound = bound(source);
        return search.bytes(target, source.id().partition() % target.partitions())
                .thenComposeAsync(
                        bytes -> bytes < bound
                                ? producer.write(groupId, source, letters, topic, Content.COPY)
                                : CompletableFuture.failedFuture(new IllegalStateException(
                                        "its letters have reached their limit of %d MiB; redrive them, or discard them with `flotilla topic trim %s --all`"
                                                .formatted(bound >> 20, topic))),
                        source.loop());
    }

    /** A queue's letters may take as much space as its topic. */
    private long bound(ReplicaView source) {
        TopicInfo topic = metadata.image().topic(source.id().topicId());
        long perPartition = source.config().retentionBytes();
        return topic == null || !source.config().delete() || perPartition < 0
                ? DerivedSettings.MAX_BYTES
                : Math.clamp(
                        Math.min(perPartition, DerivedSettings.MAX_BYTES) * topic.partitions(),
                        MIN_BOUND_BYTES,
                        DerivedSettings.MAX_BYTES);
    }

    private CompletionStage<Integer> copy(String groupId, ReplicaView source, List<DeadLetter> letters, String topic) {
        String denial = rights.problem(groupId, metadata.image().groupConfigs(groupId), source.topic(), topic);
        if (denial != null) {
            return divert(groupId, source, letters, topic, denial);
        }
        return producer.write(groupId, source, letters, topic, Content.COPY)
                .exceptionallyComposeAsync(
                        failure -> Futures.cause(failure) instanceof LetterTooLargeException large
                                ? divert(
                                        groupId,
                                        source,
                                        letters.subList(0, 1),
                                        topic,
                                        String.valueOf(large.getMessage()))
                                : CompletableFuture.failedFuture(failure),
                        source.loop());
    }

    private CompletionStage<Integer> divert(
            String groupId, ReplicaView source, List<DeadLetter> letters, String topic, String why) {
        logThrottle.log(
                LOG.atWarn(),
                "{}: share group {} writes letters without copies to {}: {}",
                source.name(),
                groupId,
                topic,
                why);
        MetadataImage image = metadata.image();
        if (letters.getFirst().rejected()
                || !GroupKeys.KEPT_JOBS
                        .value(image.groupConfigs(groupId), layers.apply(image))
                        .includes(false)) {
            return producer.write(groupId, source, letters, topic, Content.POINTER);
        }
        return keep(
                        groupId,
                        source,
                        letters,
                        BuiltInDeadLetterTopic.of(source.topic(), groupId).name())
                .thenComposeAsync(
                        count -> announce(groupId, source, letters.subList(0, count), topic, NOTICE_RETRIES)
                                .thenApply(_ -> count),
                        source.loop());
    }

    /** Retries by itself, because a retry of the whole move would copy the jobs again. Leaves out a notice that can never fit. */
    private CompletionStage<Void> announce(
            String groupId, ReplicaView source, List<DeadLetter> letters, String topic, int retries) {
        if (letters.isEmpty()) {
            return Futures.done();
        }
        return producer.write(groupId, source, letters, topic, Content.NOTICE)
                .exceptionallyCompose(failure -> {
                    if (Futures.cause(failure) instanceof LetterTooLargeException) {
                        return completedFuture(1);
                    }
                    return retries > 0 && source.isLeading()
                            ? Futures.orElse(new CompletableFuture<Integer>(), 0, source.loop(), NOTICE_RETRY_MS)
                            : CompletableFuture.failedFuture(failure);
                })
                .thenComposeAsync(
                        count -> announce(
                                groupId,
                                source,
                                letters.subList(count, letters.size()),
                                topic,
                                count == 0 ? retries - 1 : retries),
                        source.loop());
    }
}
