package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.ecosystem.SparkTest;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Applications that move between clusters: a producer of payments, an exactly-once Streams application that counts them, and a Spark
 * query that reads the counts. Streams restores its state from the changelog at each start, and Spark keeps one checkpoint.
 */
final class PaymentPipeline implements AutoCloseable {
    static final String INPUT = "payments";
    static final String OUTPUT = "totals";

    private final Path directory;
    private final List<String> readBySpark = new ArrayList<>();
    private int payments;
    private Account user;
    private Producer<String, String> producer;
    private ExactCounter counter;

    PaymentPipeline(Path directory) {
        this.directory = directory;
    }

    /** Starts the producer and Streams on this user's cluster. */
    void start(Account account) {
        user = account;
        Map<String, String> settings = new HashMap<>(Map.of(
                "replication.factor", "3",
                "commit.interval.ms", "2000",
                "transaction.timeout.ms", "60000",
                "repartition.purge.interval.ms", "1000"));
        user.settings().forEach((name, value) -> settings.put(name, value.toString()));
        // The linger paces callers of pay().
        producer = user.clients().producer(Map.of("linger.ms", 300));
        counter = new ExactCounter(user.bootstrap(), INPUT, OUTPUT, directory.resolve("streams"), settings);
    }

    void pay() throws Exception {
        counter.assertNotFailed();
        String payment = "payment" + payments++;
        producer.send(new ProducerRecord<>(INPUT, payment, payment)).get();
    }

    /** Adds payments for every key, stops Streams, and runs Spark. Fails unless both have processed everything so far exactly once. */
    void finishAndCheck() throws Exception {
        for (int i = 0; i < 10; i++) {
            pay();
        }
        try (CommittedReader reader = new CommittedReader(user.clients(), OUTPUT)) {
            Await.until(Duration.ofMinutes(3), () -> "Streams counts " + payments + " payments", () -> {
                counter.assertNotFailed();
                reader.poll();
                return reader.records(OUTPUT).size() >= payments;
            });
        }
        close();
        List<ConsumerRecord<String, String>> totals = Mirrored.read(user.clients(), OUTPUT, "read_committed");
        ExactCounter.assertExact(totals, payments);

        readBySpark.addAll(SparkTest.job("SparkResume")
                .and(user.file().toString(), OUTPUT)
                .in(directory)
                .run()
                .orFail()
                .lines());
        assertThat(readBySpark)
                .containsExactlyInAnyOrderElementsOf(totals.stream()
                        .map(total -> total.partition() + " " + total.offset() + " " + total.value())
                        .toList());
    }

    @Override
    public void close() {
        if (counter != null) {
            producer.close(Duration.ZERO);
            counter.close();
            counter = null;
        }
    }
}
