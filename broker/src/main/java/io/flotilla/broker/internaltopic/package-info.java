/**
 * Coordinators whose keys are spread over the partitions of an internal topic: finds the partition and broker of a key, runs one state
 * machine per partition, and translates the runtime's failures into Kafka's errors.
 */
@NullMarked
package io.flotilla.broker.internaltopic;

import org.jspecify.annotations.NullMarked;
