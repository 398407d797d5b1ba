/** Judges a cluster's state: what needs attention, and which brokers can be stopped. Pure functions of a {@code ClusterState}. */
@NullMarked
package io.flotilla.client.health;

import org.jspecify.annotations.NullMarked;
