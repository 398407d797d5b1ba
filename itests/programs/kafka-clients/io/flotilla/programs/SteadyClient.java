package io.flotilla.programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The program that the test class SteadyProgram describes. Arguments: group protocol, bootstrap servers, name, partitions. */
public final class SteadyClient {
    private static final long PAUSE_MS = 250;

    private final String bootstrap;
    private final String name;
    private final int partitions;

    private SteadyClient(String bootstrap, String name, int partitions) {
        this.bootstrap = bootstrap;
        this.name = name;
        this.partitions = partitions;
    }

    public static void main(String[] args) {
        SteadyClient client = new SteadyClient(args[1], args[2], Integer.parseInt(args[3]));
        start(client::produce);
        start(client::transact);
        start(() -> client.consume(args[0]));
    }

    private static void start(Callable<Void> work) {
        new Thread(() -> {
                    try {
                        work.call();
                    } catch (Exception e) {
                        e.printStackTrace();
                        System.exit(1);
                    }
                })
                .start();
    }

    private Void produce() throws Exception {
        KafkaProducer<String, String> producer = producer(Map.of());
        while (true) {
            send(producer);
            System.out.println("produced");
            Thread.sleep(PAUSE_MS);
        }
    }

    private Void transact() throws Exception {
        KafkaProducer<String, String> producer = producer(Map.of("transactional.id", name));
        producer.initTransactions();
        while (true) {
            producer.beginTransaction();
            send(producer);
            producer.commitTransaction();
            System.out.println("transacted");
            Thread.sleep(PAUSE_MS);
        }
    }

    private Void consume(String protocol) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", name,
                "group.protocol", protocol,
                "isolation.level", "read_committed");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(name));
        while (true) {
            var records = consumer.poll(Duration.ofSeconds(1));
            consumer.commitSync();
            records.partitions().forEach(read -> System.out.println("consumed " + read.partition()));
        }
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void send(KafkaProducer<String, String> producer) throws Exception {
        List<Future<?>> results = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            results.add(producer.send(new ProducerRecord<>(name, partition, null, "value")));
        }
        for (Future<?> result : results) {
            result.get();
        }
    }
}
