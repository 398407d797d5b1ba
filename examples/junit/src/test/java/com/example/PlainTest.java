package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flotilla.testkit.EmbeddedFlotilla;
import io.flotilla.testkit.FlotillaCluster;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class PlainTest {
    @Test
    void aRecordComesBack(@EmbeddedFlotilla(topics = "orders") FlotillaCluster cluster) throws Exception {
        sendAndRead(cluster);
    }

    @Test
    void alsoOverTlsWithALogin(@EmbeddedFlotilla(topics = "orders", secure = true) FlotillaCluster cluster)
            throws Exception {
        sendAndRead(cluster);
    }

    private static void sendAndRead(FlotillaCluster cluster) throws Exception {
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(cluster.clientProperties(), text, text)) {
            producer.send(new ProducerRecord<>("orders", "a book")).get();
        }
        assertEquals(List.of("a book"), Records.read(cluster, "orders", 1));
    }
}
