package io.flotilla.kafkatests;

import io.flotilla.testkit.FlotillaCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;

/**
 * Starts clusters of one kit, one after the other. For each it prints a line with the milliseconds until the brokers were ready, and until
 * Kafka's clients had also created a topic and had a record acknowledged. Arguments: the kit, the brokers, the number of starts.
 */
final class StartUpTime {
    static final String PREFIX = "started ";

    enum Kit {
        FLOTILLA,
        KAFKA
    }

    private StartUpTime() {}

    public static void main(String[] arguments) throws Exception {
        Kit kit = Kit.valueOf(arguments[0]);
        int brokers = Integer.parseInt(arguments[1]);
        for (int run = 0; run < Integer.parseInt(arguments[2]); run++) {
            if (kit == Kit.FLOTILLA) {
                flotilla(brokers);
            } else {
                kafka(brokers);
            }
        }
    }

    private static void flotilla(int brokers) throws Exception {
        long start = System.nanoTime();
        try (FlotillaCluster cluster =
                FlotillaCluster.builder().brokers(brokers).start()) {
            report(start, cluster.bootstrapServers(), brokers);
        }
    }

    /** One controller, in the first broker's node: the least that Kafka can start. */
    private static void kafka(int brokers) throws Exception {
        long start = System.nanoTime();
        TestKitNodes nodes = new TestKitNodes.Builder()
                .setCombined(true)
                .setNumControllerNodes(1)
                .setNumBrokerNodes(brokers)
                .build();
        KafkaClusterTestKit cluster = new KafkaClusterTestKit.Builder(nodes)
                .setConfigProp("controlled.shutdown.enable", "false")
                .build();
        try {
            cluster.format();
            cluster.startup();
            cluster.waitForReadyBrokers();
            report(start, cluster.bootstrapServers(), brokers);
        } finally {
            cluster.close();
        }
    }

    private static void report(long startNanos, String bootstrap, int brokers) throws Exception {
        long readyMs = msSince(startNanos);
        Map<String, Object> properties = Map.of("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(properties);
                var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("first", 1, (short) brokers)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("first", "record")).get();
            System.out.println(PREFIX + readyMs + " " + msSince(startNanos));
        }
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
