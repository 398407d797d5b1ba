package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.mirror.copy.MirrorPartition.Position;
import io.flotilla.broker.mirror.copy.SourceRequests.PartitionKey;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Compares copies with their source's leader: before the first fetch from each leader, and when a fetch doubts the offset. A fetch alone decides nothing,
 * because followers and fresh leaders answer it too. Only an epoch's end shows a divergence, never a high watermark. Used once.
 */
final class SourceProbe {
    private static final int CONSUMER = -1;
    private static final long EARLIEST = -2;

    private final Map<MirrorPartition, Position> asked = new LinkedHashMap<>();
    private final Map<PartitionKey, ListOffsetsResponse.Partition> starts = new HashMap<>();
    private final Map<PartitionKey, OffsetForLeaderEpochResponse.Partition> ends = new HashMap<>();
    private final Map<PartitionKey, DescribeMirrorsResponse.Partition> promotions = new HashMap<>();
    private final Clock clock;

    SourceProbe(List<MirrorPartition> partitions, Clock clock) {
        this.clock = clock;
        partitions.forEach(partition -> asked.put(partition, partition.position()));
    }

    /** Where the copy's epoch is unknown, the current one gives the source's end. */
    private static int epochToAsk(MirrorPartition partition) {
        int last = partition.copy().lastEpoch();
        return last >= 0 ? last : partition.leaderEpoch();
    }

    /**
     * Asks for the log start before the epoch's end, so that a start from after a truncation is never used. Both go by name, so the
     * topic's id is checked last.
     *
     * @param wanted whether a partition still copies from this broker
     * @return completes with false if the source's metadata should be read again
     */
    CompletableFuture<Boolean> run(SourceConnection source, Predicate<MirrorPartition> wanted) {
        return readPromotions(source)
                .thenCompose(nothing -> source.call(startsRequest()))
                .thenCompose(response -> {
                    response.topics()
                            .forEach(topic -> topic.partitions()
                                    .forEach(start ->
                                            starts.put(new PartitionKey(topic.name(), start.partitionIndex()), start)));
                    return source.call(endsRequest());
                })
                .thenCompose(response -> {
                    response.topics()
                            .forEach(topic -> topic.partitions()
                                    .forEach(end -> ends.put(new PartitionKey(topic.topic(), end.partition()), end)));
                    return source.call(SourceRequests.metadata(asked.keySet()));
                })
                .thenApply(metadata -> judge(SourceRequests.topicsOf(metadata), wanted));
    }

    /** The source of an adopted topic is a Flotilla cluster that mirrored it, and knows which epoch it copied last. */
    private CompletableFuture<Void> readPromotions(SourceConnection source) {
        if (asked.keySet().stream().noneMatch(partition -> partition.copy().isAdopting())) {
            return CompletableFuture.completedFuture(null);
        }
        return source.call(DescribeMirrorsRequest.builder().build()).thenAccept(response -> {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                throw SourceException.ofCode(response.errorCode(), "describe mirrors", "DESCRIBE on the cluster");
            }
            response.links().stream()
                    .flatMap(link -> link.topics().stream())
                    .forEach(topic -> topic.partitions()
                            .forEach(each -> promotions.put(new PartitionKey(topic.name(), each.partition()), each)));
        });
    }

    /** An equal end is not enough: a forced recovery here may have replaced records that the source had copied. */
    private boolean checkAdoption(MirrorPartition partition) {
        DescribeMirrorsResponse.Partition promotion =
                promotions.get(new PartitionKey(partition.topicName(), partition.index()));
        if (promotion == null || promotion.promotedAt() < 0) {
            partition.fail(Trouble.unavailable("The source's leader does not report the partition as promoted"));
        } else if (promotion.promotedEpoch() >= 0 && !partition.copy().endsInEpoch(promotion.promotedEpoch())) {
            partition.fail(Trouble.rewritten(partition.copy().position()));
        } else {
            return true;
        }
        return false;
    }

    private ListOffsetsRequest startsRequest() {
        return ListOffsetsRequest.builder()
                .replicaId(CONSUMER)
                .topics(SourceRequests.byTopic(
                        asked.keySet(),
                        partition ->
                                new ListOffsetsRequest.Partition(partition.index(), partition.leaderEpoch(), EARLIEST),
                        (first, parts) -> new ListOffsetsRequest.Topic(first.topicName(), parts)))
                .build();
    }

    private OffsetForLeaderEpochRequest endsRequest() {
        return new OffsetForLeaderEpochRequest(
                CONSUMER,
                SourceRequests.byTopic(
                        asked.keySet(),
                        partition -> new OffsetForLeaderEpochRequest.Partition(
                                partition.index(), partition.leaderEpoch(), epochToAsk(partition)),
                        (first, parts) -> new OffsetForLeaderEpochRequest.Topic(first.topicName(), parts)));
    }

    private boolean judge(Map<String, MetadataResponse.Topic> topics, Predicate<MirrorPartition> wanted) {
        boolean answered = true;
        for (Map.Entry<MirrorPartition, Position> entry : asked.entrySet()) {
            MirrorPartition partition = entry.getKey();
            Position now = partition.position();
            if (wanted.test(partition) && now.equals(entry.getValue())) {
                answered &= partition.checkIdentity(topics.get(partition.topicName()))
                        && (!partition.copy().isAdopting() || checkAdoption(partition))
                        && judge(partition, now);
            }
        }
        return answered;
    }

    private boolean judge(MirrorPartition partition, Position copy) {
        PartitionKey key = new PartitionKey(partition.topicName(), partition.index());
        ListOffsetsResponse.Partition start = starts.get(key);
        OffsetForLeaderEpochResponse.Partition end = ends.get(key);
        if (start == null || end == null) {
            partition.fail(Trouble.unavailable("The source left the partition out of its answer"));
            return false;
        }
        short error = start.errorCode() != ErrorCode.NONE.code() ? start.errorCode() : end.errorCode();
        if (error != ErrorCode.NONE.code()) {
            partition.fail(Trouble.ofCode(error, partition.topicName()));
            return false;
        }
        // A Kafka partition that has only formats 0 and 1 knows no epoch, and so no epoch's end.
        boolean epochless = partition.copy().lastEpoch() < 0 && end.endOffset() < 0;
        boolean compares = epochToAsk(partition) >= 0 && copy.offset() > 0 && !epochless;
        if (start.offset() < 0 || (compares && end.endOffset() < 0)) {
            partition.fail(Trouble.unavailable("The source's leader cannot tell its offsets yet"));
            return false;
        }
        boolean lacksEpoch = partition.copy().lastEpoch() >= 0 && end.leaderEpoch() < epochToAsk(partition);
        if (compares && (lacksEpoch || end.endOffset() < copy.offset())) {
            partition.stop(Trouble.diverged(Math.min(end.endOffset(), copy.offset()), copy.offset()));
        } else if (start.offset() - copy.offset() > FetchedBatches.MAX_GAP) {
            partition.fail(Trouble.corrupt(
                    start.offset(), "it follows a gap of more than " + FetchedBatches.MAX_GAP + " offsets"));
        } else if (partition.copy().resumeAt(start.offset(), clock.millis())) {
            partition.setNeedsProbe(false);
        } else {
            partition.backOff();
        }
        return true;
    }
}
