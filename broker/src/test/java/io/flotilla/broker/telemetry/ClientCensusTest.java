package io.flotilla.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeClientsResponse;
import io.flotilla.wire.message.DescribeClientsResponse.Client;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientCensusTest {
    private final TelemetryFixture broker = TelemetryFixture.subscribed(Map.of());
    private final ClientCensus census = new ClientCensus(broker.telemetry.store(), broker.loop);

    private DescribeClientsResponse take(String search) {
        return census.take(broker.connections, List.of(), new DescribeClientsRequest(search, null));
    }

    @Test
    void sumsTheConnectionsOfAClient() {
        broker.subscriber("alice").push(Otlp.payload(Otlp.gauge("a", 1)));
        broker.subscriber("alice").connection.sent(100);
        broker.subscriber("alice").disconnect();
        broker.connect("bob", "x".repeat(30_000));

        assertThat(take("").clients())
                .extracting(
                        Client::clientId,
                        Client::connections,
                        Client::requestBytes,
                        Client::responseBytes,
                        Client::pushesMetrics)
                .containsExactly(tuple("app", 2, 20L, 100L, true), tuple("x".repeat(255), 1, 10L, 0L, false));
    }

    @Test
    void ratesComeFromARecentCensus() {
        var client = broker.subscriber("alice");
        client.connection.sent(1_000_000);
        assertThat(take("").clients().get(0).responseBytesPerSecond()).isEqualTo(-1);

        broker.loop.advance(4_000);
        client.connection.sent(8_000);
        assertThat(take("").clients().get(0).responseBytesPerSecond()).isEqualTo(2_000);
        assertThat(take("").clients().get(0).responseBytesPerSecond()).isEqualTo(2_000);

        broker.loop.advance(60_000);
        assertThat(take("").clients().get(0).responseBytesPerSecond()).isEqualTo(-1);
    }

    @Test
    void listsTheBusiestOfManyAndFindsAnyOther() {
        for (int i = 0; i < 10_000; i++) {
            broker.connect("alice", "App-" + i).connection.sent(i);
        }

        DescribeClientsResponse all = take("");
        assertThat(all.clients()).hasSize(ClientCensus.MAX_CLIENTS);
        assertThat(all.omitted()).isEqualTo(10_000 - ClientCensus.MAX_CLIENTS);
        assertThat(all.clients().get(0).clientId()).isEqualTo("App-9999");
        assertThat(take("aPP-1234").clients()).extracting(Client::clientId).containsExactly("App-1234");
        DescribeClientsRequest one =
                new DescribeClientsRequest("", new DescribeClientsRequest.Names("alice", "App-1", "10.0.0.7"));
        assertThat(census.take(broker.connections, List.of(), one).clients())
                .extracting(Client::clientId)
                .containsExactly("App-1");
    }
}
