package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes to a topic with schema validation, and registers new versions as it goes. Valid records must pass at once, and no other. */
public final class ValidatedLoad implements Load {
    private static final String TOPIC = "app-invoices";
    private static final int STEPS_PER_VERSION = 60;
    private static final int UNKNOWN_ID = 1_000_000;
    private static final String SCHEMA = """
            {"type": "object", "title": "version %d", "properties": {"number": {"type": "integer"}}}
            """;

    private final Login admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicLong records = new AtomicLong();
    private final Repeater writer;
    private int steps;
    private int versions;
    private int schemaId;

    public ValidatedLoad(Journal journal, Login admin, Login app) {
        this.admin = admin;
        app.retry("topic create " + TOPIC
                + " -c segment.ms=60000 -c confluent.value.schema.validation=true -c schema.validation.mode=payload");
        producer = new KafkaProducer<>(app.settings(Map.of()), new ByteArraySerializer(), new ByteArraySerializer());
        writer = new Repeater(journal, "validation", Duration.ofSeconds(1), this::write);
    }

    private void write() throws Exception {
        if (steps++ % STEPS_PER_VERSION == 0) {
            String registered = admin.retry(
                    "schema register " + TOPIC + "-value - --type json --json", SCHEMA.formatted(++versions));
            JsonNode schema = new ObjectMapper().readTree(registered);
            assertThat(schema.get("version").asInt()).as(registered).isEqualTo(versions);
            // Ids skip ahead after a restart.
            assertThat(schema.get("id").asInt()).as(registered).isGreaterThan(schemaId);
            schemaId = schema.get("id").asInt();
            assertRefused(UNKNOWN_ID, "{\"number\": 1}");
            assertRefused(schemaId, "{\"number\": \"one\"}");
        }
        assertThat(send(schemaId, "{\"number\": " + steps + "}")).isEqualTo(records.getAndIncrement());
    }

    private void assertRefused(int id, String json) {
        assertThatThrownBy(() -> send(id, json)).hasCauseInstanceOf(InvalidRecordException.class);
    }

    /** Returns the offset. */
    private long send(int id, String json) throws Exception {
        byte[] payload = json.getBytes(StandardCharsets.UTF_8);
        ByteBuffer value = ByteBuffer.allocate(1 + Integer.BYTES + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(payload);
        return producer.send(new ProducerRecord<>(TOPIC, value.array())).get().offset();
    }

    @Override
    public long progress() {
        return records.get();
    }

    @Override
    public String finish() throws InterruptedException {
        writer.stop();
        producer.close();
        return records + " records of " + versions + " versions, " + 2 * versions + " refused";
    }
}
