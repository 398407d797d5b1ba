package io.flotilla.itests.soak.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Two Java consumers in a group read the {@link Orders}, one from the leaders and one from its rack. */
public final class GroupLoad implements Load {
    private final Orders orders;
    private final GroupPositions positions = new GroupPositions();
    private final List<KafkaConsumer<String, String>> consumers = new ArrayList<>();
    private final List<Repeater> members = new ArrayList<>();

    /** @param protocol the {@code group.protocol} */
    public GroupLoad(Journal journal, Login app, Orders orders, String protocol) {
        this.orders = orders;
        for (String rack : List.of("", "rack3")) {
            KafkaConsumer<String, String> consumer = app.clients()
                    .consumer(Map.of("group.id", "app-" + protocol, "group.protocol", protocol, "client.rack", rack));
            consumer.subscribe(List.of(Orders.TOPIC));
            consumers.add(consumer);
            members.add(new Repeater(
                    journal,
                    protocol + " group",
                    Login.POLL,
                    () -> consumer.poll(Login.POLL)
                            .forEach(record -> positions.read(record.partition(), record.offset(), record.value()))));
        }
    }

    @Override
    public long progress() {
        return positions.records();
    }

    @Override
    public String finish() throws InterruptedException {
        orders.awaitRead(positions::records);
        for (Repeater member : members) {
            member.stop();
        }
        consumers.forEach(KafkaConsumer::close);
        return positions.summary();
    }
}
