package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flotilla.testkit.EmbeddedFlotilla;
import io.flotilla.testkit.FlotillaCluster;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class FailoverTest {
    @Test
    void noOrderIsLost(@EmbeddedFlotilla(brokers = 3, topics = "orders") FlotillaCluster cluster) throws Exception {
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(cluster.clientProperties(), text, text)) {
            producer.send(new ProducerRecord<>("orders", "before")).get();
            cluster.kill(cluster.leader("orders", 0));
            producer.send(new ProducerRecord<>("orders", "after")).get();
        }
        assertEquals(List.of("before", "after"), Records.read(cluster, "orders", 2));
    }
}
