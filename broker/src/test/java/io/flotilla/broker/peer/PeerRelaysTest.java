package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import org.junit.jupiter.api.Test;

/** A broker takes a peer's calls from one path at a time. */
class PeerRelaysTest extends PeerLinksFixture {
    @Test
    void aSessionEndsTheCallsThatAreStillOnTheLink() {
        Broker origin = broker(1, 11, 2);
        PeerRelays target = broker(2, 22).links.relays();
        loop.advance(100);
        var delayed = origin.forward(2, "marker");
        target.accept(1);
        loop.advance(100);
        assertThat(delayed).isCompletedExceptionally();
    }

    @Test
    void aNewSessionOrADirectCallEndsASession() {
        Broker origin = broker(1, 11, 2);
        PeerRelays target = broker(2, 22).links.relays();
        long first = target.accept(1);
        long second = target.accept(1);
        loop.advance(100);
        assertThat(target.isCurrent(1, first)).isFalse();
        assertThat(target.isCurrent(1, second))
                .as("a handshake may pass where its answer does not")
                .isTrue();

        var direct = origin.forward(2, "marker");
        loop.advance(100);
        assertThat(direct).isCompleted();
        assertThat(target.isCurrent(1, second)).isFalse();
    }
}
