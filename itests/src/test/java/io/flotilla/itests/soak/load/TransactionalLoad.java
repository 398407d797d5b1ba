package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Kafka's producer writes numbered transactions, each to all partitions, and aborts every fifth. A reader must get the same ones from each
 * partition, once and in order: all that were committed, and none whose commit was not requested.
 */
public final class TransactionalLoad implements Load {
    private static final String TOPIC = "app-payments";
    private static final int PARTITIONS = 3;
    private static final int ABORT_EVERY = 5;

    private final Journal journal;
    private final Login app;
    private final KafkaConsumer<String, String> consumer;
    private final Repeater writer;
    private final Repeater reader;
    private KafkaProducer<String, String> producer;
    private int next;
    private int failures;

    // Guarded by this.
    private final BitSet requested = new BitSet();
    private final BitSet committed = new BitSet();
    private final List<BitSet> read =
            Stream.generate(BitSet::new).limit(PARTITIONS).toList();

    public TransactionalLoad(Journal journal, Login app) {
        this.journal = journal;
        this.app = app;
        app.retry("topic create " + TOPIC + " -c segment.ms=60000 -p " + PARTITIONS);
        consumer = app.clients().consumer(Map.of("isolation.level", "read_committed"));
        consumer.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(TOPIC, index))
                .toList());
        producer = open();
        writer = new Repeater(journal, "transactions", Duration.ofMillis(700), this::write);
        reader = new Repeater(
                journal,
                "transactions' reader",
                Login.POLL,
                () -> consumer.poll(Login.POLL).forEach(this::take));
    }

    private KafkaProducer<String, String> open() {
        KafkaProducer<String, String> opened = app.clients().producer(Map.of("transactional.id", TOPIC));
        opened.initTransactions();
        return opened;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed record fails the commit
    private void write() {
        int number = next++;
        try {
            producer.beginTransaction();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(TOPIC, partition, null, Integer.toString(number)));
            }
            if (number % ABORT_EVERY == 0) {
                producer.flush();
                producer.abortTransaction();
            } else {
                mark(requested, number);
                producer.commitTransaction();
                mark(committed, number);
            }
        } catch (KafkaException e) {
            // A long outage outlasts the transaction's timeout.
            journal.say("  transaction " + number + " failed with " + e + ", caused by " + e.getCause());
            failures++;
            producer.close(Duration.ZERO);
            producer = open();
        }
    }

    private synchronized void mark(BitSet transactions, int number) {
        transactions.set(number);
    }

    private synchronized void take(ConsumerRecord<String, String> record) {
        int number = Integer.parseInt(record.value());
        BitSet before = read.get(record.partition());
        assertThat(requested.get(number))
                .as("its commit was requested: %s", record)
                .isTrue();
        assertThat(number).as("%s", record).isGreaterThanOrEqualTo(before.length());
        before.set(number);
    }

    private synchronized boolean hasReadAll() {
        BitSet all = (BitSet) committed.clone();
        read.forEach(all::or);
        return read.stream().allMatch(all::equals);
    }

    @Override
    public synchronized long progress() {
        return read.stream().mapToInt(BitSet::length).min().orElseThrow();
    }

    @Override
    public String finish() throws InterruptedException {
        writer.stop();
        producer.close();
        Await.until(PATIENCE, () -> "each partition has every committed transaction", this::hasReadAll);
        reader.stop();
        consumer.close();
        return next + " transactions, " + committed.cardinality() + " committed, " + failures + " failed";
    }
}
