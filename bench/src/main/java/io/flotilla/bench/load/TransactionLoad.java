package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.load.clients.ConnectionLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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
 * A program whose producers each commit one transaction after another: 10 records of 1 KB over 4 partitions, with the client's
 * default settings. After a warm-up of the same length it measures, and prints one line of JSON.
 *
 * <p>The commit time is that of {@code flush} and {@code commitTransaction} together.
 */
@NullMarked
public final class TransactionLoad {
    private static final int RECORDS = 10;
    private static final int RECORD_BYTES = 1024;

    private TransactionLoad() {}

    /** Runs the load. Arguments: bootstrap servers, topic, producers, seconds to measure. */
    public static void main(String[] arguments) throws Exception {
        String topic = arguments[1];
        int count = Integer.parseInt(arguments[2]);
        int seconds = Integer.parseInt(arguments[3]);
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            for (int i = 0; i < count; i++) {
                Properties settings = ClientSettings.of(arguments[0], Map.of("transactional.id", topic + "-" + i));
                producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
                producers.get(i).initTransactions();
            }
            run(threads, producers, topic, seconds);
            long start = System.nanoTime();
            List<Long> commits = run(threads, producers, topic, seconds);
            double elapsedSeconds = (System.nanoTime() - start) / 1e9;
            long[] sorted = commits.stream().mapToLong(Long::longValue).sorted().toArray();
            System.out.println(new ObjectMapper()
                    .writeValueAsString(Map.of(
                            "commits_s", commits.size() / elapsedSeconds,
                            "commit_p50_ms", ConnectionLoad.quantile(sorted, 0.5),
                            "commit_p99_ms", ConnectionLoad.quantile(sorted, 0.99))));
        } finally {
            threads.shutdownNow();
            producers.forEach(producer -> producer.close(Duration.ZERO));
        }
    }

    /** Returns the time of each commit, in nanoseconds. */
    private static List<Long> run(
            ExecutorService threads, List<KafkaProducer<byte[], byte[]>> producers, String topic, int seconds)
            throws InterruptedException, ExecutionException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Callable<List<Long>>> tasks = new ArrayList<>();
        producers.forEach(producer -> tasks.add(() -> commitUntil(producer, topic, deadline)));
        List<Long> all = new ArrayList<>();
        for (Future<List<Long>> done : threads.invokeAll(tasks)) {
            all.addAll(done.get());
        }
        return all;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed send fails the commit.
    private static List<Long> commitUntil(KafkaProducer<byte[], byte[]> producer, String topic, long deadline) {
        byte[] value = new byte[RECORD_BYTES];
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
