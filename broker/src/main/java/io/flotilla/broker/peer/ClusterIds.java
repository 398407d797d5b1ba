package io.flotilla.broker.peer;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The clusters that meet in this broker's handshakes.
 *
 * @param own null until this broker has joined a cluster
 * @param foreign by node id, the clusters of the authenticated brokers that keep calling although they belong to another one
 */
@NullMarked
public record ClusterIds(@Nullable String own, Map<Integer, String> foreign) {}
