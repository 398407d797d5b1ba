package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** The standby copies topics, offsets and ACLs. At the end it must have caught up, and equal its source. */
public final class MirrorLoad implements Load {
    public static final String LINK = "primary";

    private final Login standby;
    private final KafkaConsumer<String, String> consumer;
    private final GroupPositions positions = new GroupPositions();
    private final Orders orders;
    private final Repeater reader;

    /** @param topics a regular expression that matches the orders, and others */
    public MirrorLoad(Journal journal, Login standby, Orders orders, String topics) {
        this.standby = standby;
        this.orders = orders;
        standby.retry("mirror create " + LINK + " --topics " + topics + " --groups app-.* --acls");
        consumer = standby.clients().consumer(Map.of());
        consumer.assign(IntStream.range(0, Orders.PARTITIONS)
                .mapToObj(index -> new TopicPartition(Orders.TOPIC, index))
                .toList());
        reader = new Repeater(
                journal,
                "mirror",
                Login.POLL,
                () -> consumer.poll(Login.POLL)
                        .forEach(record -> positions.read(record.partition(), record.offset(), record.value())));
    }

    @Override
    public long progress() {
        return positions.records();
    }

    @Override
    public String finish() throws InterruptedException {
        orders.awaitRead(positions::records);
        reader.stop();
        consumer.close();
        Await.untilAsserted(() -> {
            JsonNode link =
                    standby.cli().json("mirror status " + LINK).get("links").get(0);
            assertThat(link.get("topics"))
                    .isNotEmpty()
                    .allSatisfy(topic -> assertThat(topic.get("state").asText())
                            .as("%s", topic)
                            .isEqualTo("caught_up"));
        });
        return standby.cli().out("mirror verify " + LINK).strip();
    }
}
