package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse.Broker;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Leaves a broker that is cut off from most others. Brokers do not steer our own tools, which must be able to question a lone survivor. */
@NullMarked
final class MinorityExit {
    /** How long an operation fails before each try. */
    static final long INTERVAL_MS = 1_000;

    private static final int TIMEOUT_MS = 2_000;
    static final int FIRST_VERSION_WITH_FENCED_BROKERS = 2;

    private MinorityExit() {}

    /** Closes the connection and returns one to a broker beyond the cut. Returns the same one if there is no cut, or that broker is down. */
    static BrokerConnection leave(BrokerConnection current, ClientProfile profile) {
        try {
            List<Broker> beyond = brokersBeyondCut(current);
            if (beyond.isEmpty()) {
                return current;
            }
            Broker other = beyond.get(ThreadLocalRandom.current().nextInt(beyond.size()));
            BrokerConnection next =
                    BrokerConnection.open(new HostPort(other.host(), other.port()), profile, TIMEOUT_MS);
            current.close();
            return next;
        } catch (ClientException e) {
            // The caller reports why its own operation fails.
            return current;
        }
    }

    private static List<Broker> brokersBeyondCut(BrokerConnection connection) {
        if (connection.versionOf(ApiKey.DESCRIBE_CLUSTER) < FIRST_VERSION_WITH_FENCED_BROKERS) {
            return List.of();
        }
        var request =
                DescribeClusterRequest.builder().includeFencedBrokers(true).build();
        List<Broker> all = connection.call(request, TIMEOUT_MS).brokers();
        List<Broker> unreached = all.stream().filter(Broker::isFenced).toList();
        return 2 * unreached.size() >= all.size() ? unreached : List.of();
    }
}
