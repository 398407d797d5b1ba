package io.flotilla.itests.security;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows "Secure a running cluster" of {@code docs/operate/tls.md}. Brokers 1 to 3 vote and broker 4 does not, because the two kinds are dialed
 * differently. While any broker is down, every partition must commit, which it can only if the others have links to each other.
 */
@Tag("full")
final class SecuringTest {
    private static final int BROKERS = 4;
    private static final int VOTERS = 3;
    private static final int PARTITIONS = 4;
    private static final String TOPIC = "orders";

    /** In the values of properties, these stand for a broker's listeners. */
    private static final String PLAINTEXT = "%plaintext%";

    private static final String SSL = "%ssl%";

    private final int[] ports = FreePorts.find(2 * BROKERS);
    private final Path directory = TestDirectory.empty("securing");
    private final Map<String, String> properties = new HashMap<>();
    private final Map<Integer, Broker> brokers = new HashMap<>();
    private final List<String> acknowledged = new ArrayList<>();

    @AfterEach
    void stop() {
        brokers.values().parallelStream().forEach(Broker::shutdown);
    }

    @Test
    void aPlaintextClusterMovesToTlsWhileItServes() throws Exception {
        properties.put("listeners", PLAINTEXT);
        properties.put("controller.quorum.voters", voters(false));
        for (int id = 1; id <= BROKERS; id++) {
            start(id);
        }
        for (Broker broker : brokers.values()) {
            broker.ready().get(60, SECONDS);
        }
        Clients plaintext = new Clients(address(1, false) + "," + address(2, false));
        Clients tls = new Clients(address(1, true) + "," + address(2, true), TestCertificates.anonymous());
        plaintext.createTopic(TOPIC, PARTITIONS);

        properties.put("inter.broker.secret", "known-to-the-brokers-only");
        properties.put("inter.broker.authentication", "optional");
        roll(plaintext);

        properties.remove("inter.broker.authentication");
        properties.put("listeners", PLAINTEXT + "," + SSL);
        properties.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        properties.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        properties.put("inter.broker.additional.listener.names", "SSL");
        roll(plaintext);

        properties.put("inter.broker.listener.name", "SSL");
        properties.put("controller.quorum.voters", voters(true));
        properties.put("inter.broker.additional.listener.names", "PLAINTEXT");
        roll(tls);

        properties.remove("inter.broker.additional.listener.names");
        properties.put("listeners", SSL);
        roll(tls);

        assertThat(Clients.values(tls.consumeAll(TOPIC))).containsExactlyInAnyOrderElementsOf(acknowledged);
    }

    private void roll(Clients clients) throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("linger.ms", 0))) {
            for (int id = BROKERS; id >= 1; id--) {
                brokers.remove(id).shutdown();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    String value = "record " + acknowledged.size();
                    producer.send(new ProducerRecord<>(TOPIC, partition, null, value))
                            .get(60, SECONDS);
                    acknowledged.add(value);
                }
                start(id).ready().get(60, SECONDS);
            }
        }
    }

    private Broker start(int id) throws Exception {
        Map<String, String> own = new HashMap<>(properties);
        own.replaceAll((name, value) -> value.replace(PLAINTEXT, "PLAINTEXT://" + address(id, false))
                .replace(SSL, "SSL://" + address(id, true)));
        own.put("node.id", Integer.toString(id));
        own.put("log.dirs", directory.resolve("data" + id).toString());
        own.put("metrics.listener", "127.0.0.1:0");
        Broker broker = Broker.start(BrokerConfig.of(own));
        brokers.put(id, broker);
        return broker;
    }

    private String voters(boolean tls) {
        return IntStream.rangeClosed(1, VOTERS)
                .mapToObj(id -> id + "@" + address(id, tls))
                .collect(Collectors.joining(","));
    }

    private String address(int id, boolean tls) {
        return "127.0.0.1:" + ports[id - 1 + (tls ? BROKERS : 0)];
    }
}
