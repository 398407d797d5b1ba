package io.flotilla.broker.core;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.peer.Peers;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.RegisterBrokerResponse;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the links where the other brokers are. The voters in {@code controller.quorum.voters} may have left the cluster since, so
 * a broker also dials those in its own metadata log, even before it has registered, and those that the answer to its registration
 * names. On the metadata loop.
 */
@NullMarked
public final class PeerAddresses {
    private final BrokerConfig config;
    private final Peers peers;
    private final MetadataCache metadata;
    private final long incarnation;
    private List<RegisterBrokerResponse.Broker> introduced = List.of();

    public PeerAddresses(BrokerConfig config, Peers peers, MetadataCache metadata, long incarnation) {
        this.config = config;
        this.peers = peers;
        this.metadata = metadata;
        this.incarnation = incarnation;
    }

    /** Dials the configured voters, and follows the metadata from now on. Any thread. */
    public void start() {
        metadata.subscribe(this::update);
    }

    /** Takes the brokers that the metadata leader named. They count until the image has caught up with the registration. */
    void introduce(List<RegisterBrokerResponse.Broker> brokers) {
        introduced = brokers;
        update(metadata.image());
    }

    private void update(MetadataImage image) {
        SortedMap<Integer, InetSocketAddress> addresses = new TreeMap<>();
        image.brokers().forEach((id, broker) -> {
            // The listener of the same name has the same protocol, also while brokers move to another one.
            HostPort alike = broker.address(config.listeners().interBroker().name());
            addresses.put(id, unresolved(alike != null ? alike : new HostPort(broker.host(), broker.port())));
        });
        if (!image.isRegistered(config.nodeId(), incarnation)) {
            introduced.forEach(broker ->
                    addresses.put(broker.brokerId(), InetSocketAddress.createUnresolved(broker.host(), broker.port())));
        }
        // What is configured for brokers alone goes before what they tell clients: those may come from another network.
        config.voters().forEach((id, address) -> addresses.put(id, unresolved(address)));
        peers.setPeers(addresses);
    }

    private static InetSocketAddress unresolved(HostPort address) {
        return InetSocketAddress.createUnresolved(address.host(), address.port());
    }
}
