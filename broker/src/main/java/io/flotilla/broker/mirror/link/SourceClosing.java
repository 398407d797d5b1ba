package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a Flotilla source that was away at a failover from acknowledging records that nobody will read. It closes each of the link's
 * {@linkplain MirrorLink#topicsToClose topics} once, so that an operator can reopen it. It works while the link is paused too. On the metadata loop.
 */
final class SourceClosing {
    private static final Logger LOG = LoggerFactory.getLogger(SourceClosing.class);

    /** How long a failover waits for a silent source. */
    private static final long PROBE_TIMEOUT_MS = 5_000;

    /** Short, because a source that has returned takes writes until the next attempt. */
    private static final long RETRY_MS = 250;

    private static final int TOPICS_PER_REQUEST = 200;
    private static final byte SET = 0;

    private final LinkServices services;
    private final SourceCluster source;
    private boolean running;
    private long nextAttemptNanos;
    private volatile List<Hazard> refusals = List.of();

    SourceClosing(LinkServices services, SourceCluster source) {
        this.services = services;
        this.source = source;
        this.nextAttemptNanos = services.environment().clock().nanoTime();
    }

    /** Returns the topics that the source has refused to close. Any thread. */
    List<Hazard> refusals() {
        return refusals;
    }

    /** Whether the source serves no partition of these topics now. One that refuses the link's login lives. Never fails. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action handles both outcomes
    CompletableFuture<Boolean> isSourceLost(Predicate<String> topics) {
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        EventLoop.Timer deadline = services.loop().schedule(() -> lost.complete(true), PROBE_TIMEOUT_MS);
        SourceView.read(source)
                .thenCompose(
                        view -> view.ends(view.names().stream().filter(topics).toList(), false))
                .whenComplete((ends, failure) -> {
                    deadline.cancel();
                    lost.complete(
                            failure == null
                                    ? !ends.isEmpty()
                                            && ends.values().stream()
                                                    .flatMap(List::stream)
                                                    .allMatch(end -> end < 0)
                                    : SourceException.of(failure).kind() == SourceException.Kind.UNAVAILABLE);
                });
        return lost;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a later poll retries
    void poll(MirrorLink link) {
        if (link.topicsToClose().isEmpty()) {
            refusals = List.of();
        } else if (!running && services.environment().clock().nanoTime() - nextAttemptNanos >= 0) {
            running = true;
            SourceView.read(source)
                    .thenCompose(view -> isFlotilla()
                            .thenCompose(flotilla -> flotilla
                                    ? view.mirrors().thenCompose(theirs -> close(link.name(), view, theirs))
                                    : CompletableFuture.completedFuture(link.topicsToClose())))
                    .thenCompose(done -> services.run(controller -> controller
                            .mirrorUpdates()
                            .change(
                                    link.name(),
                                    now -> now.withTopicsToClose(
                                            now.topicsToClose().minusAll(done)))))
                    .whenComplete((changed, failure) -> attempted(failure));
        }
    }

    private void attempted(@Nullable Throwable failure) {
        boolean away = failure != null && SourceException.of(failure).kind() == SourceException.Kind.UNAVAILABLE;
        long pauseMs = away ? RETRY_MS : services.config().get(MirrorLinkProperties.SYNC_INTERVAL_MS);
        nextAttemptNanos = services.environment().clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        running = false;
    }

    private CompletableFuture<Boolean> isFlotilla() {
        return source.any(broker -> broker.call(new DescribeMirrorsRequest(null, false)))
                .handle((response, failure) -> {
                    if (failure != null && SourceException.of(failure).kind() != SourceException.Kind.UNSUPPORTED) {
                        throw SourceException.of(failure);
                    }
                    return failure == null;
                });
    }

    /** Returns the mirrors that need no further attempt. A topic that the source does not show needs one, because it may only be hidden. */
    private CompletableFuture<Set<UUID>> close(String link, SourceView view, MirrorPartitions theirs) {
        // The operator may have deleted the link while the source was silent.
        MetadataImage image = services.image();
        MirrorLink current = image.mirrors().link(link);
        Set<UUID> done = new HashSet<>();
        SortedMap<String, UUID> open = new TreeMap<>();
        for (UUID id : current == null ? Set.<UUID>of() : current.topicsToClose()) {
            MirrorTopic mirror = image.mirrors().topic(id);
            if (mirror == null || mirror.stage().copies() || hasFollowed(mirror, theirs)) {
                done.add(id);
            } else if (view.mismatch(image.topic(id).name(), mirror) == null) {
                open.put(image.topic(id).name(), id);
            }
        }
        Hazards refused = new Hazards();
        return Futures.inChunks(
                        List.copyOf(open.keySet()),
                        TOPICS_PER_REQUEST,
                        chunk -> source.any(broker -> broker.call(request(chunk)))
                                .thenAccept(response -> response.responses().forEach(result -> {
                                    String topic = result.resourceName();
                                    if (result.errorCode() != ErrorCode.NONE.code()) {
                                        refused.add(
                                                Hazards.Kind.OPEN_SOURCE,
                                                topic,
                                                explain(topic, result.errorCode(), result.errorMessage()));
                                    } else if (open.containsKey(topic)) {
                                        LOG.info("Link {} has closed topic {} at its source", link, topic);
                                        done.add(open.get(topic));
                                    }
                                })))
                .thenApply(nothing -> {
                    refusals = refused.toList();
                    return done;
                });
    }

    /** Whether the source's topic has mirrored this one back since the failover. It may be the primary again by now. */
    private static boolean hasFollowed(MirrorTopic mirror, MirrorPartitions theirs) {
        DescribeMirrorsResponse.Topic atSource = theirs.topic(mirror.sourceTopicId());
        if (atSource == null || !atSource.sourceTopicId().equals(mirror.topicId())) {
            return false;
        }
        // A topic that existed before became a mirror where an earlier promotion at the source had ended.
        List<Long> earlier = mirror.adoptedAt();
        return atSource.stage() != MirrorStage.PROMOTED.code()
                || earlier.isEmpty()
                || IntStream.range(0, earlier.size()).anyMatch(number -> {
                    DescribeMirrorsResponse.Partition partition = theirs.partition(mirror.sourceTopicId(), number);
                    return partition != null && partition.promotedAt() > earlier.get(number);
                });
    }

    private static IncrementalAlterConfigsRequest request(List<String> topics) {
        var closed = List.of(new IncrementalAlterConfigsRequest.Config(ClosedTopic.NAME, SET, "true"));
        return new IncrementalAlterConfigsRequest(
                topics.stream()
                        .map(topic -> new IncrementalAlterConfigsRequest.Resource(ConfigResource.TOPIC, topic, closed))
                        .toList(),
                false);
    }

    private static String explain(String topic, short errorCode, @Nullable String message) {
        SourceException failure = SourceException.ofCode(errorCode, "close it", "ALTER_CONFIGS on the topic");
        return "topic " + topic + " still takes writes at the source, where nobody reads them. "
                + (failure.kind() == SourceException.Kind.AUTHORIZATION || message == null
                        ? failure.getMessage()
                        : "The source answers: " + message);
    }
}
