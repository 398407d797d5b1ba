package io.flotilla.broker.peer;

import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.PeerHelloRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds addresses for brokers that call this one, but that its metadata does not name. A restored snapshot may lack a broker's
 * registration, and the metadata cannot get a leader without that broker. Not thread-safe.
 */
@NullMarked
final class UnknownCallers {
    /** A handshake does not say which listener is for brokers, so each gets its turn. Handshakes come once a second. */
    private static final int HANDSHAKES_PER_ADDRESS = 5;

    private record Attempt(HostPort address, int handshakes) {}

    private final SortedMap<Integer, Attempt> attempts = new TreeMap<>();

    /** Takes the handshake of a caller that this broker has not reached. */
    void add(PeerHelloRequest hello) {
        List<String> addresses = hello.addresses();
        if (addresses.isEmpty()) {
            return;
        }
        Attempt last = attempts.get(hello.nodeId());
        int handshakes = last == null ? 0 : last.handshakes();
        String address = addresses.get(handshakes / HANDSHAKES_PER_ADDRESS % addresses.size());
        try {
            attempts.put(hello.nodeId(), new Attempt(HostPort.parse(address), handshakes + 1));
        } catch (IllegalArgumentException malformed) {
            attempts.remove(hello.nodeId());
        }
    }

    /** Returns the known addresses, and one for each caller that they lack. */
    SortedMap<Integer, InetSocketAddress> addTo(SortedMap<Integer, InetSocketAddress> known) {
        SortedMap<Integer, InetSocketAddress> all = new TreeMap<>(known);
        attempts.forEach((nodeId, attempt) -> all.putIfAbsent(
                nodeId,
                InetSocketAddress.createUnresolved(
                        attempt.address().host(), attempt.address().port())));
        return all;
    }
}
