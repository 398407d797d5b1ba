package io.flotilla.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.AddressTicketRequest;
import io.flotilla.wire.message.AddressTicketResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A connection for whose user a broker vouches. */
final class RelayedConnectionTest extends DispatcherFixture {
    private final AddressTickets tickets = new AddressTickets(1, null, new SystemRandom());
    private final KafkaConnection requests = new KafkaConnection(dispatcher, limits, false, "SSL");
    private final TestConnection console = new TestConnection(
            loop, new RelayedConnection(requests, requests::setClientAddress, requests::setPrincipal, tickets));

    private AddressTicketResponse ticket() {
        connections.add(console);
        console.request(new AddressTicketRequest(), 0, 1);
        return (AddressTicketResponse) console.response(ApiKey.ADDRESS_TICKET, 0, 1);
    }

    private CompletableFuture<Void> vouch(AddressTicketResponse ticket) {
        CompletableFuture<Void> done = tickets.vouch(ticket, "127.0.0.2", "alice", 1_000);
        loop.run();
        return done;
    }

    @Test
    void itActsAsTheUserAndClosesInTime() {
        assertThat(vouch(ticket())).isCompleted();

        loop.advance(RelayedConnection.VOUCHED_USER_MS - 1);
        console.request(heartbeat("group"), VERSION, 2);
        assertThat(heartbeats.asked(0).context().principal()).isEqualTo(Principal.user("alice"));
        assertThat(console.isClosed()).isFalse();

        loop.advance(1);
        assertThat(console.isClosed()).isTrue();
    }

    @Test
    void theUserIsFinalAfterTheFirstRequest() {
        AddressTicketResponse ticket = ticket();
        console.request(heartbeat("group"), VERSION, 2);

        assertThat(vouch(ticket)).isCompletedExceptionally();
    }
}
