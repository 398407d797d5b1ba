package io.flotilla.broker.peer;

import io.flotilla.broker.clock.ClusterClock;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ClusterIdentity;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Who this broker is to the others.
 *
 * @param nodeId unique in the cluster
 * @param incarnation another one for each start of the process
 * @param addresses its advertised listeners
 * @param voters its {@code controller.quorum.voters}
 * @param cluster as far as it is known; asked at every greeting, from any thread
 * @param highestFormat the highest format version that this broker reads
 * @param clusterFormat the cluster's format version as far as this broker knows it; called from any thread
 * @param stamps shows that this broker's log directories have not been rolled back
 * @param clock each handshake compares it with the peer's
 */
public record PeerIdentity(
        int nodeId,
        long incarnation,
        List<HostPort> addresses,
        Map<Integer, HostPort> voters,
        Supplier<ClusterIdentity> cluster,
        int highestFormat,
        IntSupplier clusterFormat,
        StampExchange stamps,
        ClusterClock clock) {}
