package io.flotilla.broker.peer;

import io.flotilla.wire.message.ClusterIdentity;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The clusters that meet in this broker's handshakes.
 *
 * @param foreign by node id, the clusters of the authenticated brokers that keep calling although they belong to another one
 */
@NullMarked
public record ClusterIds(ClusterIdentity own, Map<Integer, ClusterIdentity> foreign) {}
