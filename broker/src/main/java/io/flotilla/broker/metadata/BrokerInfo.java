package io.flotilla.broker.metadata;

import io.flotilla.broker.config.listeners.Endpoint;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ClusterBrokerRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * A registered broker.
 *
 * @param id the broker's node id
 * @param host advertised by its inter-broker listener
 * @param port advertised by its inter-broker listener
 * @param rack the broker's rack, or null
 * @param endpoints its listeners for clients; empty in a registration that release 0.1.0 stored
 */
public record BrokerInfo(int id, String host, int port, String rack, List<Endpoint> endpoints) {
    /** A broker whose one address serves every listener. */
    public BrokerInfo(int id, String host, int port, String rack) {
        this(id, host, port, rack, List.of());
    }

    /** The broker that a metadata record registers. */
    public static BrokerInfo of(ClusterBrokerRecord record) {
        List<Endpoint> endpoints = record.endpoints().stream()
                .map(endpoint -> new Endpoint(endpoint.listener(), new HostPort(endpoint.host(), endpoint.port())))
                .toList();
        return new BrokerInfo(record.brokerId(), record.host(), record.port(), record.rack(), endpoints);
    }

    /** The endpoints as a metadata record stores them. */
    public List<ClusterBrokerRecord.Endpoint> recordedEndpoints() {
        return endpoints.stream()
                .map(endpoint -> new ClusterBrokerRecord.Endpoint(
                        endpoint.listener(),
                        endpoint.address().host(),
                        endpoint.address().port()))
                .toList();
    }

    /**
     * Where the clients of a listener reach this broker.
     *
     * @param listener empty for a request of another broker
     * @return null if this broker has no listener of that name
     */
    public HostPort address(String listener) {
        if (endpoints.isEmpty() || listener.isEmpty()) {
            return new HostPort(host, port);
        }
        for (Endpoint endpoint : endpoints) {
            if (endpoint.listener().equals(listener)) {
                return endpoint.address();
            }
        }
        return null;
    }

    /** Those of the brokers that have a listener, each with that listener's address as its host and port. */
    public static List<BrokerInfo> reachedThrough(String listener, List<BrokerInfo> brokers) {
        List<BrokerInfo> reached = new ArrayList<>(brokers.size());
        for (BrokerInfo broker : brokers) {
            HostPort address = broker.address(listener);
            if (address != null) {
                reached.add(new BrokerInfo(broker.id, address.host(), address.port(), broker.rack));
            }
        }
        return reached;
    }
}
