/**
 * The topology of a Streams application, and what follows from it as pure functions: the partition counts of its internal topics
 * ({@link io.flotilla.broker.group.streams.topology.Layout}), and which member runs which task
 * ({@link io.flotilla.broker.group.streams.topology.StickyAssignor}).
 */
@NullMarked
package io.flotilla.broker.group.streams.topology;

import org.jspecify.annotations.NullMarked;
