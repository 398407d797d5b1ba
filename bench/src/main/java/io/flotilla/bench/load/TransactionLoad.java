package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.cluster.ResidentLoad;
import io.flotilla.bench.load.clients.ConnectionLoad;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link ResidentLoad} whose producers each commit one transaction after another: 10 records of 1 KB over 4 partitions, with the client's
 * default settings.
 *
 * <p>The commit time is that of {@code flush} and {@code commitTransaction} together.
 */
@NullMarked
public final class TransactionLoad {
    private static final int RECORDS = 10;
    private static final int RECORD_BYTES = 1024;

    private TransactionLoad() {}

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, topic, producers. */
    public static void main(String[] arguments) throws Exception {
        Jvms jvms = Jvms.parse(arguments[1]);
        String topic = arguments[2];
        int count = Integer.parseInt(arguments[3]);
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            for (int i = 0; i < count; i++) {
                Properties settings = ClientSettings.of(arguments[0], Map.of("transactional.id", topic + "-" + i));
                producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
                producers.get(i).initTransactions();
            }
            ResidentLoad.serve(seconds -> jvms.settled(1, () -> run(threads, producers, topic, seconds)));
        } finally {
            threads.shutdownNow();
            producers.forEach(producer -> producer.close(Duration.ZERO));
        }
    }

    private static Map<String, Double> run(
            ExecutorService threads, List<KafkaProducer<byte[], byte[]>> producers, String topic, int seconds)
            throws InterruptedException, ExecutionException {
        Stopwatch stopwatch = new Stopwatch();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Callable<List<Long>>> tasks = new ArrayList<>();
        producers.forEach(producer -> tasks.add(() -> commitUntil(producer, topic, deadline)));
        List<Long> all = new ArrayList<>();
        for (Future<List<Long>> done : threads.invokeAll(tasks)) {
            all.addAll(done.get());
        }
        double rate = all.size() / stopwatch.seconds();
        long[] sorted = all.stream().mapToLong(Long::longValue).sorted().toArray();
        return Map.of(
                "commits_s", rate,
                "commit_p50_ms", ConnectionLoad.quantile(sorted, 0.5),
                "commit_p99_ms", ConnectionLoad.quantile(sorted, 0.99));
    }

    /** Returns the time of each commit, in nanoseconds. */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed send fails the commit.
    private static List<Long> commitUntil(KafkaProducer<byte[], byte[]> producer, String topic, long deadline) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        List<Long> commits = new ArrayList<>();
        while (System.nanoTime() - deadline < 0) {
            producer.beginTransaction();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, i % Transactions.PARTITIONS, null, value));
            }
            long committing = System.nanoTime();
            // Without it, kafka-clients 4.3 may send EndTxn ahead of the records when its sender is descheduled.
            producer.flush();
            producer.commitTransaction();
            commits.add(System.nanoTime() - committing);
        }
        return commits;
    }
}
