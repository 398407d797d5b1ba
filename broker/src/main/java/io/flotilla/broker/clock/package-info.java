/**
 * Keeps one machine's wrong clock out of the broker. {@link io.flotilla.broker.clock.ClusterClock} stands in for the system clock at the
 * clock port, so code that stamps or expires state needs no guard of its own.
 */
@NullMarked
package io.flotilla.broker.clock;

import org.jspecify.annotations.NullMarked;
