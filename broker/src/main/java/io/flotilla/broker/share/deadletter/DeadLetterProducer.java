package io.flotilla.broker.share.deadletter;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.DeadLetterTopics;
import io.flotilla.broker.config.properties.ShareProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.share.deadletter.DeadLetterBatch.Content;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Produces dead letters as the broker, to the topics that {@link DeadLetterTopics} allows. Thread-safe. */
public final class DeadLetterProducer {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterProducer.class);
    private static final int READ_BYTES = 1 << 20;
    private static final int TIMEOUT_MS = 5_000;

    /** One letter's copy may take one of so many parts of the heap, and so may all unanswered letters before further ones wait. */
    private static final int HEAP_PARTS = 16;

    private static final String ENABLE = TopicProperties.DEAD_LETTERS.name();

    private final BrokerConfig config;
    private final MetadataCache metadata;
    private final LeaderTable leaders;
    private final TopicCreator creator;
    private final Channel channel;
    private final Clock clock;
    private final LogThrottle logThrottle;
    private final long maxHeapBytes;
    private final AtomicLong unansweredBytes = new AtomicLong();

    /** Sends a Produce to any broker, this one included. */
    public interface Channel {
        CompletableFuture<ProduceResponse> produce(int brokerId, ProduceRequest request);
    }

    public DeadLetterProducer(
            BrokerConfig config,
            MetadataCache metadata,
            LeaderTable leaders,
            TopicCreator creator,
            Channel channel,
            Clock clock,
            long heapBytes) {
        this.config = config;
        this.metadata = metadata;
        this.leaders = leaders;
        this.creator = creator;
        this.channel = channel;
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock);
        this.maxHeapBytes = heapBytes / HEAP_PARTS;
    }

    /** Writes as {@link DeadLetterWriter#write} says. */
    CompletionStage<Integer> write(
            String groupId, ReplicaView source, List<DeadLetter> letters, String topic, Content content) {
        MetadataImage image = metadata.image();
        ConfigLayers layers =
                new ConfigLayers(image.brokerConfigs(config.nodeId()), image.clusterConfigs(), config.explicit());
        TopicInfo target = image.topic(topic);
        String problem = DeadLetterTopics.problem(
                topic,
                target == null ? null : target.configs(),
                layers,
                image.features().formatVersion());
        if (problem != null) {
            return failure(problem);
        }
        TopicInfo sourceTopic = image.topic(source.id().topicId());
        if (sourceTopic == null) {
            return failure("the source topic was deleted");
        }
        if (target == null) {
            return TopicKind.of(topic).followsSource() ? createBuiltIn(topic) : createNamed(topic, layers);
        }
        return write(
                new DeadLetterBatch.Origin(
                        groupId,
                        sourceTopic.name(),
                        sourceTopic.id(),
                        source.id().partition()),
                source,
                letters,
                target,
                layers,
                content);
    }

    private CompletionStage<Integer> write(
            DeadLetterBatch.Origin origin,
            ReplicaView source,
            List<DeadLetter> letters,
            TopicInfo target,
            ConfigLayers layers,
            Content content) {
        boolean copy = content == Content.COPY;
        boolean builtIn = target.kind().followsSource();
        int maxBytes = Math.min(
                TopicProperties.MAX_MESSAGE_BYTES.value(target.configs(), layers),
                TopicProperties.SEGMENT_BYTES.value(target.configs(), layers));
        boolean compacted =
                TopicProperties.CLEANUP_POLICY.value(target.configs(), layers).contains("compact");
        PartitionId partition = new PartitionId(target.id(), origin.partition() % target.partitions());
        long first = letters.get(0).offset();
        long start = source.logStartOffset();
        CompletableFuture<ByteBuf> originals =
                first < start ? CompletableFuture.completedFuture(Unpooled.EMPTY_BUFFER) : read(source, first, copy);
        // Health counts every letter of a built-in topic as a job that a redrive can return.
        boolean omitsGone = builtIn && (first < start || source.config().compact());
        Function<ByteBuf, CompletionStage<Integer>> send = records -> {
            try (DeadLetterBatch batch = new DeadLetterBatch(origin, letters, maxBytes, compacted, clock.millis())) {
                if (unansweredBytes.get() > maxHeapBytes) {
                    return failure("earlier dead letters still wait for their topics");
                }
                if (builtIn) {
                    batch.compress();
                }
                if (content == Content.NOTICE) {
                    batch.markAsNotices();
                }
                if (omitsGone) {
                    batch.omitGone();
                }
                batch.addBelow(start);
                batch.addFrom(records, copy, maxHeapBytes);
                // The read is empty if compaction has removed the record and all after it.
                batch.addBelow(first + 1);
                if (batch.omitted() > 0) {
                    warnOfGone(source, origin.groupId(), batch.omitted(), first);
                }
                return batch.omitted() == batch.count()
                        ? CompletableFuture.completedFuture(batch.count())
                        : produceCounted(partition, batch.build(), batch.count());
            } catch (InvalidBatchException e) {
                throw new LetterRefusedException("its record cannot be read: " + e.getMessage());
            } finally {
                records.release();
            }
        };
        return originals.thenCompose(records -> builtIn || isCostly(records)
                ? CompletableFuture.completedFuture(records).thenComposeAsync(send, source::runOnWorker)
                : send.apply(records));
    }

    private void warnOfGone(ReplicaView source, String groupId, int count, long first) {
        logThrottle.log(
                LOG.atWarn(),
                "{}: share group {} cannot keep {} failed jobs from offset {} on, because their records were deleted",
                source.name(),
                groupId,
                count,
                first);
    }

    /** Whether reading the records could hold an event loop for long. */
    private static boolean isCostly(ByteBuf records) {
        BatchCursor cursor = new BatchCursor().wrap(records);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            if (cursor.batch().compressionId() != Compression.NONE.id()) {
                return true;
            }
        }
        return records.readableBytes() > READ_BYTES;
    }

    /** A letter waits for its copy, but goes without its checksum. */
    private static CompletableFuture<ByteBuf> read(ReplicaView source, long offset, boolean copy) {
        return source.readCommitted(offset, READ_BYTES).exceptionally(failure -> {
            if (copy) {
                throw new LetterRefusedException("its record cannot be read: " + rootMessage(failure));
            }
            return Unpooled.EMPTY_BUFFER;
        });
    }

    private static @Nullable String rootMessage(Throwable failure) {
        return failure.getCause() == null ? failure.getMessage() : rootMessage(failure.getCause());
    }

    private CompletionStage<Integer> createBuiltIn(String topic) {
        return TopicNames.problem(topic) == null
                ? create(TopicCreator.withDefaults(topic))
                : failure("the name of the jobs' topic is too long; name a dead-letter topic");
    }

    private CompletionStage<Integer> createNamed(String topic, ConfigLayers layers) {
        if (!layers.value(ShareProperties.DEAD_LETTER_AUTO_CREATE)) {
            return failure("the topic does not exist; create it with " + ENABLE + "=true");
        }
        return create(CreateTopicsRequest.Topic.builder()
                .name(topic)
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .configs(List.of(new CreateTopicsRequest.Config(ENABLE, "true")))
                .build());
    }

    /** Always fails, and the next attempt finds the topic. */
    private CompletionStage<Integer> create(CreateTopicsRequest.Topic request) {
        String topic = request.name();
        return creator.create(List.of(request))
                .thenCompose(results -> failure(
                        results.get(topic) == ErrorCode.NONE
                                ? "the topic is being created"
                                : "the topic cannot be created: " + results.get(topic)));
    }

    private CompletionStage<Integer> produceCounted(PartitionId partition, ByteBuf batch, int count) {
        int bytes = batch.readableBytes();
        CompletionStage<Integer> produced = produce(partition, batch, count);
        unansweredBytes.addAndGet(bytes);
        return produced.whenComplete((written, failure) -> unansweredBytes.addAndGet(-bytes));
    }

    private CompletionStage<Integer> produce(PartitionId partition, ByteBuf batch, int count) {
        LeaderTable.Leader leader = leaders.leader(partition);
        if (leader == null) {
            return failure("partition " + partition.partition() + " has no leader");
        }
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(TIMEOUT_MS)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .topicId(partition.topicId())
                        .partitionData(List.of(new ProduceRequest.Partition(partition.partition(), batch)))
                        .build()))
                .build();
        return channel.produce(leader.brokerId(), request).thenCompose(response -> {
            ProduceResponse.Partition answer =
                    response.responses().get(0).partitionResponses().get(0);
            ErrorCode error = ErrorCode.of(answer.errorCode());
            if (error == ErrorCode.NONE) {
                return CompletableFuture.completedFuture(count);
            }
            String problem = error + ": " + (answer.errorMessage() == null ? error.message() : answer.errorMessage());
            return switch (error) {
                case INVALID_RECORD, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, CORRUPT_MESSAGE ->
                    CompletableFuture.failedFuture(new LetterRefusedException(problem));
                default -> failure(problem);
            };
        });
    }

    private static CompletionStage<Integer> failure(String problem) {
        return CompletableFuture.failedFuture(new IllegalStateException(problem));
    }
}
