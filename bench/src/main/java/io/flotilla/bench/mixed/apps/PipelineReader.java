package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Run;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One consumer of a {@link Pipeline}. */
final class PipelineReader implements Run.Task {
    private static final Duration POLL = Duration.ofMillis(200);

    /** All clients share one heap. */
    private static final int FETCH_BYTES = 4 << 20;

    private static final int REPLAY_SECONDS = 10;
    private static final int SEEK_SECONDS = 1;
    private static final int SEEK_BACK_MS = 10_000;
    private static final int MAX_STALL_SECONDS = 12;
    private static final int RELEASE_EVERY = 20;

    private final Run run;
    private final Pipeline pipeline;
    private final Random random;
    private final List<TopicPartition> partitions;

    PipelineReader(Run run, Pipeline pipeline, int index) {
        this.run = run;
        this.pipeline = pipeline;
        this.random = new Random(Objects.hash(index, pipeline.name()));
        this.partitions = IntStream.range(0, pipeline.partitions())
                .mapToObj(partition -> new TopicPartition(pipeline.name(), partition))
                .toList();
    }

    /** What a consumer does over and over. */
    private interface Step {
        void take(Consumer<byte[], byte[]> consumer) throws InterruptedException;
    }

    @Override
    public void run() throws InterruptedException {
        switch (pipeline.readers().habit()) {
            case TAIL -> repeatInGroup(this::poll);
            case STALL -> repeatInGroup(this::stall);
            case COMMIT_EACH -> repeatInGroup(this::commitEach);
            case REPLAY -> repeatAlone(this::replay);
            case SEEK -> repeatAlone(this::seekByTime);
            case QUEUE -> share();
        }
    }

    private void repeatInGroup(Step step) throws InterruptedException {
        try (var consumer = open(Map.of(
                "group.id", pipeline.name(),
                "group.protocol", pipeline.readers().protocol(),
                "enable.auto.commit", pipeline.readers().habit() != Pipeline.Habit.COMMIT_EACH))) {
            consumer.subscribe(List.of(pipeline.name()));
            repeat(consumer, step);
        }
    }

    private void repeatAlone(Step step) throws InterruptedException {
        try (var consumer = open(Map.of())) {
            consumer.assign(partitions);
            repeat(consumer, step);
        }
    }

    private void repeat(Consumer<byte[], byte[]> consumer, Step step) throws InterruptedException {
        while (!run.isOver()) {
            step.take(consumer);
        }
    }

    private Consumer<byte[], byte[]> open(Map<String, Object> more) {
        Map<String, Object> settings = run.endpoints().settings(pipeline.access());
        settings.putAll(Map.of(
                "auto.offset.reset", "earliest", "isolation.level", "read_committed", "fetch.max.bytes", FETCH_BYTES));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private ConsumerRecords<byte[], byte[]> poll(Consumer<byte[], byte[]> consumer) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        run.count(pipeline.name(), "read", records.count());
        return records;
    }

    private void pollFor(Consumer<byte[], byte[]> consumer, int seconds) {
        for (double end = run.now() + seconds; run.now() < end && !run.isOver(); ) {
            poll(consumer);
        }
    }

    private void stall(Consumer<byte[], byte[]> consumer) throws InterruptedException {
        if (!poll(consumer).isEmpty()) {
            run.sleepUntil(run.now() + random.nextDouble(MAX_STALL_SECONDS));
        }
    }

    private void commitEach(Consumer<byte[], byte[]> consumer) {
        try {
            for (ConsumerRecord<byte[], byte[]> record : poll(consumer)) {
                if (run.isOver()) {
                    return;
                }
                consumer.commitSync(Map.of(
                        new TopicPartition(record.topic(), record.partition()),
                        new OffsetAndMetadata(record.offset() + 1)));
                run.count(pipeline.name(), "committed", 1);
            }
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // Any group does this while members join or leave. The next poll rejoins.
            run.count(pipeline.name(), "rejoined", 1);
        }
    }

    private void replay(Consumer<byte[], byte[]> consumer) {
        consumer.seekToBeginning(partitions);
        pollFor(consumer, REPLAY_SECONDS);
    }

    private void seekByTime(Consumer<byte[], byte[]> consumer) {
        long time = System.currentTimeMillis() - random.nextInt(SEEK_BACK_MS);
        consumer.offsetsForTimes(partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> time)))
                .forEach((partition, found) -> {
                    if (found != null) {
                        consumer.seek(partition, found.offset());
                    }
                });
        pollFor(consumer, SEEK_SECONDS);
    }

    private void share() {
        Map<String, Object> settings = run.endpoints().settings(pipeline.access());
        settings.putAll(Map.of("group.id", pipeline.name(), "share.acknowledgement.mode", "explicit"));
        try (var consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(pipeline.name()));
            consumer.setAcknowledgementCommitCallback((offsets, error) -> {
                if (error != null) {
                    run.error(pipeline.name(), error);
                }
            });
            while (!run.isOver()) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    boolean failed = random.nextInt(RELEASE_EVERY) == 0;
                    consumer.acknowledge(record, failed ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                    run.count(pipeline.name(), "read", 1);
                }
            }
        }
    }
}
