package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.PeerHelloRequest;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class UnknownCallersTest {
    private final UnknownCallers callers = new UnknownCallers();

    @Test
    void eachListenerOfACallerGetsItsTurn() {
        Set<InetSocketAddress> dialed = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            callers.add(hello(4, "localhost:1", "localhost:2"));
            dialed.addAll(callers.addTo(new TreeMap<>()).values());
        }
        assertThat(dialed).extracting(InetSocketAddress::getPort).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aCallerNeverReplacesAKnownAddress() {
        SortedMap<Integer, InetSocketAddress> known =
                new TreeMap<>(Map.of(4, InetSocketAddress.createUnresolved("localhost", 1)));
        callers.add(hello(4, "localhost:2"));
        assertThat(callers.addTo(known)).isEqualTo(known);
    }

    @Test
    void aCallerWithoutAValidAddressIsNotDialed() {
        callers.add(hello(4));
        callers.add(hello(5, "localhost:port"));
        assertThat(callers.addTo(new TreeMap<>())).isEmpty();
    }

    private static PeerHelloRequest hello(int nodeId, String... addresses) {
        return PeerHelloRequest.builder()
                .nodeId(nodeId)
                .addresses(List.of(addresses))
                .build();
    }
}
