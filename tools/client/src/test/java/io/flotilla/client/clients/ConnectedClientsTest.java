package io.flotilla.client.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeClientsRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectedClientsTest {
    @Test
    void namesABrokerThatLacksTheRequest() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 1)) {
            kafka.on(ApiKey.DESCRIBE_CLIENTS, DescribeClientsRequest.class, request -> null);
            assertThat(gaps(kafka))
                    .containsExactly(
                            "broker 1 runs a release that cannot answer, so the list of clients may be incomplete");
        }
    }

    @Test
    void namesABrokerThatClosesTheConnection() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 1)) {
            kafka.supports("flotilla.version", Short.MAX_VALUE);

            kafka.on(ApiKey.DESCRIBE_CLIENTS, DescribeClientsRequest.class, request -> null);

            assertThat(gaps(kafka))
                    .containsExactly("broker 1 did not answer, so the list of clients may be incomplete");
        }
    }

    private static List<String> gaps(FakeKafka kafka) {
        try (KafkaClient client = KafkaClient.connect(kafka.bootstrap(), 30_000)) {
            List<String> warnings = new ArrayList<>();
            client.brokers().onMissingPart(warnings::add);
            assertThat(new ConnectedClients(client).list("").items()).isEmpty();
            return warnings;
        }
    }
}
