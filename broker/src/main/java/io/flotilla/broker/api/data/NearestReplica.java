package io.flotilla.broker.api.data;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.raft.quorum.NodeSet;

/**
 * Finds the brokers that a consumer should rather read from (KIP-392), by the rule of Kafka's RackAwareReplicaSelector: those in the
 * consumer's rack, unless the leader is there itself. Each partition's leader then chooses one whose replica qualifies. Immutable.
 */
public final class NearestReplica {
    /** Nobody is nearer than the leader. */
    static final int LEADER = -1;

    private final int nodeId;
    private final boolean rackAware;

    /** @param rackAware false when consumers are to stay with the leader, wherever they are */
    public NearestReplica(int nodeId, boolean rackAware) {
        this.nodeId = nodeId;
        this.rackAware = rackAware;
    }

    int nodeId() {
        return nodeId;
    }

    /** Whether this broker is in a consumer's rack. */
    boolean isNear(MetadataImage image, String rack) {
        BrokerInfo self = rack.isEmpty() ? null : image.brokers().get(nodeId);
        return self != null && rack.equals(self.rack());
    }

    /**
     * The brokers in a consumer's rack that have its listener; none when this broker is one of them.
     *
     * @param rack as the consumer says ({@code client.rack}); empty when it does not
     */
    NodeSet nearer(MetadataImage image, String rack, String listener) {
        NodeSet nearer = NodeSet.EMPTY;
        if (rackAware && !rack.isEmpty()) {
            for (BrokerInfo broker : image.brokers().values()) {
                if (rack.equals(broker.rack()) && broker.address(listener) != null) {
                    if (broker.id() == nodeId) {
                        return NodeSet.EMPTY;
                    }
                    nearer = nearer.with(broker.id());
                }
            }
        }
        return nearer;
    }
}
