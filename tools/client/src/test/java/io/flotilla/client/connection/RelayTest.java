package io.flotilla.client.connection;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.AddressTicketRequest;
import io.flotilla.wire.message.AddressTicketResponse;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client with a relay never falls back to its own address. */
class RelayTest {
    private record WithoutLink() implements Relay {
        @Override
        public CompletableFuture<?> vouch(AddressTicketResponse ticket, int timeoutMs) {
            return CompletableFuture.failedFuture(new IOException("no link"));
        }
    }

    @Test
    void aBrokerThatDidNotGetTheAddressIsNotUsed() throws IOException {
        try (FakeKafka broker = issuingTickets()) {
            assertThatThrownBy(() -> connect(broker))
                    .hasMessageContaining("did not get the browser's address: no link");
        }
    }

    private static FakeKafka issuingTickets() throws IOException {
        return new FakeKafka()
                .on(
                        ApiKey.ADDRESS_TICKET,
                        AddressTicketRequest.class,
                        request -> new AddressTicketResponse(1, new UUID(1, 1)));
    }

    private static void connect(FakeKafka broker) {
        ClientProfile profile = new ClientProfile("test", 1 << 20, ClientSecurity.PLAINTEXT, new WithoutLink());
        KafkaClient.connect(HostPort.parse(broker.bootstrap()), profile, 30_000).close();
    }
}
