package io.flotilla.cli.warmup;

import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupMember;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.record.Compression;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Producers that write keyed records, mostly a few at a time and sometimes in batches, and a consumer that commits what it reads. */
@NullMarked
public enum TrainingLoad {
    /** Enough to load the classes. */
    FOR_CLASSES(20, Duration.ofSeconds(1)),

    /** The JVM fully profiles and compiles a method only after thousands of calls. A slow machine stops early, with fewer profiles. */
    FOR_PROFILES(5_000, Duration.ofSeconds(15));

    private static final int PRODUCERS = 4;
    private static final short ACKS_ALL = -1;
    private static final int TIMEOUT_MS = 30_000;
    private static final int KEYS = 1_000;
    private static final int RECORD_BYTES = 200;
    private static final int MAX_SMALL_WRITE_RECORDS = 4;
    private static final int WRITES_PER_BULK_WRITE = 200;
    private static final int MAX_BULK_WRITE_RECORDS = 2_000;
    private static final int POLLS_PER_COMMIT = 4;

    private final int writesPerProducer;
    private final long limitNanos;

    TrainingLoad(int writesPerProducer, Duration limit) {
        this.writesPerProducer = writesPerProducer;
        this.limitNanos = limit.toNanos();
    }

    /** Runs the load on an existing topic, with a group of the same name. Throws an unchecked exception if a client fails. */
    public void run(String bootstrap, String topic) {
        ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS);
        try {
            CompletableFuture<Void> produced = CompletableFuture.allOf(IntStream.range(0, PRODUCERS)
                    .mapToObj(seed ->
                            CompletableFuture.runAsync(() -> produce(bootstrap, topic, new Random(seed)), threads))
                    .toArray(CompletableFuture<?>[]::new));
            consumeUntil(produced::isDone, bootstrap, topic);
            produced.join();
        } finally {
            threads.shutdownNow();
        }
    }

    private void produce(String bootstrap, String topic, Random random) {
        byte[] value = new byte[RECORD_BYTES];
        try (KafkaClient client = KafkaClient.connect(bootstrap, TIMEOUT_MS);
                Producer producer = new Producer(client, topic, ACKS_ALL, Compression.NONE)) {
            long start = System.nanoTime();
            for (int write = 0; write < writesPerProducer && System.nanoTime() - start < limitNanos; write++) {
                int maxRecords = write % WRITES_PER_BULK_WRITE == 0 ? MAX_BULK_WRITE_RECORDS : MAX_SMALL_WRITE_RECORDS;
                for (int left = 1 + random.nextInt(maxRecords); left > 0; left--) {
                    producer.add(Integer.toString(random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8), value);
                }
                producer.flush();
            }
        }
    }

    private static void consumeUntil(BooleanSupplier isOver, String bootstrap, String topic) {
        Isolation isolation = Isolation.READ_UNCOMMITTED;
        try (KafkaClient client = KafkaClient.connect(bootstrap, TIMEOUT_MS);
                GroupMember member = new GroupMember(
                        client,
                        topic,
                        List.of(topic),
                        isolation,
                        partitions -> new Offsets(client).at(partitions, new Position.Start(), isolation),
                        warning -> {})) {
            for (int poll = 0; !isOver.getAsBoolean(); poll++) {
                member.poll((partition, record) -> true);
                if (poll % POLLS_PER_COMMIT == 0) {
                    member.commit();
                }
            }
        }
    }
}
