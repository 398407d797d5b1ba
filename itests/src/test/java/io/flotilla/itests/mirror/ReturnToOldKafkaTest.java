package io.flotilla.itests.mirror;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The way back to Kafka 2.8. */
@Tag("full")
final class ReturnToOldKafkaTest extends ReturnScenarios {
    private OldKafka kafka;

    @BeforeAll
    void start() throws IOException {
        kafka = new OldKafka(directory);
        startFlotilla(kafka.clients());
    }

    @AfterAll
    void stop() {
        stopFlotilla();
        kafka.close();
    }
}
