package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flotilla.testkit.EmbeddedFlotilla;
import io.flotilla.testkit.FlotillaCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@DirtiesContext // Stops the application with the cluster; Spring would keep it for later tests.
class SpringBootShippingTest {
    @EmbeddedFlotilla(topics = {"orders", "shipments"})
    static FlotillaCluster cluster;

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("spring.kafka.bootstrap-servers", cluster::bootstrapServers);
    }

    @Test
    void anOrderIsShipped(@Autowired KafkaTemplate<String, String> kafka) {
        kafka.send("orders", "a book");

        assertEquals(List.of("shipped a book"), Records.read(cluster, "shipments", 1));
    }
}
