/** An exactly-once application in the manner of Kafka Streams, by which a simulation judges a restore from the object store or a failover. */
@NullMarked
package io.flotilla.sim.pipeline;

import org.jspecify.annotations.NullMarked;
