package io.flotilla.broker.request;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Who this broker is, for clients that name the broker they expect (KIP-1242).
 *
 * @param clusterId returns null until the broker has joined a cluster; called on any thread
 */
@NullMarked
public record BrokerIdentity(int nodeId, Supplier<@Nullable String> clusterId) {
    /** A broker that contradicts no client. */
    public static final BrokerIdentity UNKNOWN = new BrokerIdentity(-1, () -> null);

    /** Returns whether this is certainly not the expected broker. */
    boolean differsFrom(String expectedCluster, int expectedNode) {
        String own = clusterId.get();
        return own != null && (!own.equals(expectedCluster) || nodeId != expectedNode);
    }
}
