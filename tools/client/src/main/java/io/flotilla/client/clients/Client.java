package io.flotilla.client.clients;

import io.flotilla.client.topics.ConsumerRack;
import io.flotilla.wire.message.DescribeClientsResponse;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open connections that agree in their {@link Names}, on one broker or several. Sizes and requests count since each one opened.
 *
 * @param ageMs of the oldest connection
 * @param idleMs since the last request
 * @param sentBytes what the client sent to the brokers
 * @param sentBytesPerSecond null, like the other rate, unless somebody also listed clients in the last half minute
 * @param racks that its fetches name
 */
public record Client(
        Names names,
        List<Integer> brokers,
        int connections,
        long ageMs,
        long idleMs,
        long requests,
        long sentBytes,
        long receivedBytes,
        @Nullable Long sentBytesPerSecond,
        @Nullable Long receivedBytesPerSecond,
        boolean pushesMetrics,
        List<ConsumerRack> racks) {

    /** Clients choose all but the address. {@code software} and {@code version} are empty if the client did not say. */
    public record Names(String user, String clientId, String address, String software, String version) {}

    static Client of(int broker, DescribeClientsResponse.Client client, List<String> brokerRacks) {
        return new Client(
                new Names(client.user(), client.clientId(), client.address(), client.software(), client.version()),
                List.of(broker),
                client.connections(),
                client.ageMs(),
                client.idleMs(),
                client.requests(),
                client.requestBytes(),
                client.responseBytes(),
                client.requestBytesPerSecond() < 0 ? null : client.requestBytesPerSecond(),
                client.responseBytesPerSecond() < 0 ? null : client.responseBytesPerSecond(),
                client.pushesMetrics(),
                client.racks().stream()
                        .map(rack -> new ConsumerRack(
                                rack.name(),
                                true,
                                rack.bytesPerSecond(),
                                rack.crossRack() ? rack.bytesPerSecond() : 0,
                                brokerRacks))
                        .toList());
    }

    /** Adds the same client's connections to another broker. */
    Client plus(Client other) {
        return new Client(
                names,
                Stream.concat(brokers.stream(), other.brokers.stream()).sorted().toList(),
                connections + other.connections,
                Math.max(ageMs, other.ageMs),
                Math.min(idleMs, other.idleMs),
                requests + other.requests,
                sentBytes + other.sentBytes,
                receivedBytes + other.receivedBytes,
                sum(sentBytesPerSecond, other.sentBytesPerSecond),
                sum(receivedBytesPerSecond, other.receivedBytesPerSecond),
                pushesMetrics || other.pushesMetrics,
                ConsumerRack.sum(racks, other.racks));
    }

    private static @Nullable Long sum(@Nullable Long a, @Nullable Long b) {
        return a == null || b == null ? null : a + b;
    }
}
