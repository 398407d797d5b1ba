package io.flotilla.broker.share.deadletter;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.FindLettersRequest.Bound;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the oldest pointers to rejected jobs once those jobs have left their topic, in the topics that this broker leads. No retention
 * time could say when that is, because holds, trims and the size of segments decide too.
 *
 * @param replicas finds a local replica
 */
public record RejectionExpiry(LetterSearch search, Function<PartitionId, @Nullable ReplicaView> replicas) {
    private static final Logger LOG = LoggerFactory.getLogger(RejectionExpiry.class);
    private static final long EARLIEST = -2;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Checks one topic after the other. Completes on any thread, and never fails. */
    public CompletableFuture<Void> run() {
        MetadataImage image = search.metadata().image();
        List<TopicInfo> topics = image.topicsFrom(BuiltInDeadLetterTopic.REJECTED_PREFIX).stream()
                .takeWhile(topic -> topic.name().startsWith(BuiltInDeadLetterTopic.REJECTED_PREFIX))
                .filter(topic -> topic.kind() == TopicKind.REJECTIONS)
                .toList();
        CompletableFuture<Void> all = Futures.done();
        for (TopicInfo topic : topics) {
            all = all.thenComposeAsync(_ -> check(image, topic), search.loop()).exceptionally(failure -> {
                LOG.info(
                        "{}: expired letters stay until the next check: {}",
                        topic.name(),
                        Futures.cause(failure).getMessage());
                return null;
            });
        }
        return all;
    }

    private CompletableFuture<Void> check(MetadataImage image, TopicInfo topic) {
        ReplicaView replica = replicas.apply(new PartitionId(topic.id(), 0));
        TopicInfo source = image.topic(TopicKind.ownerOf(topic.name()));
        MirrorTopic mirror = image.mirrors().topic(topic.id());
        if (replica == null
                || source == null
                || (mirror != null && mirror.stage() != MirrorStage.PROMOTED)
                || !replica.isLeading()
                || replica.isCleanupPaused()
                || replica.logStartOffset() == replica.highWatermark()) {
            return Futures.done();
        }
        return logStarts(source)
                .thenCompose(starts -> starts.isEmpty() ? Futures.done() : expire(topic, replica, starts));
    }

    /** Leaves out the partitions that have lost no record, or whose leader does not answer. */
    private CompletableFuture<List<Bound>> logStarts(TopicInfo source) {
        Map<Integer, List<ListOffsetsRequest.Partition>> byLeader = new TreeMap<>();
        for (int partition = 0; partition < source.partitions(); partition++) {
            LeaderTable.Leader leader = search.leaders().leader(new PartitionId(source.id(), partition));
            if (leader != null) {
                byLeader.computeIfAbsent(leader.brokerId(), _ -> new ArrayList<>())
                        .add(new ListOffsetsRequest.Partition(partition, -1, EARLIEST));
            }
        }
        return Futures.gather(byLeader.entrySet(), led -> logStarts(source.name(), led.getKey(), led.getValue()))
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    private CompletableFuture<List<Bound>> logStarts(
            String topic, int leader, List<ListOffsetsRequest.Partition> asked) {
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .topics(List.of(new ListOffsetsRequest.Topic(topic, asked)))
                .build();
        return search.brokers()
                .<ListOffsetsResponse>askBroker(leader, ApiKey.LIST_OFFSETS, request)
                .thenApply(response -> response.topics().getFirst().partitions().stream()
                        .filter(each -> each.errorCode() == ErrorCode.NONE.code() && each.offset() > 0)
                        .map(each -> new Bound(each.partitionIndex(), each.offset()))
                        .toList())
                .exceptionally(_ -> List.of());
    }

    private CompletableFuture<Void> expire(TopicInfo topic, ReplicaView replica, List<Bound> starts) {
        return search.ask(topic, 0, 0, starts).thenCompose(part -> {
            long newStart = part.firstOther() < 0 ? part.nextOffset() : part.firstOther();
            if (newStart <= part.startOffset()) {
                return Futures.done();
            }
            CompletableFuture<ProduceResult> deleted = new CompletableFuture<>();
            long deadlineNanos = search.clock().nanoTime() + TIMEOUT_NANOS;
            replica.loop().execute(() -> replica.retention().deleteBelow(newStart, deadlineNanos, deleted::complete));
            return deleted.thenCompose(result -> result.error() == ErrorCode.NONE && part.firstOther() < 0
                    ? expire(topic, replica, starts)
                    : Futures.done());
        });
    }
}
