/**
 * The writing side of tiered storage. A partition's leader uploads its records, deletes expired objects and sweeps orphans
 * ({@link io.flotilla.broker.tier.TieredPartitions}); the metadata leader deletes the objects of deleted topics
 * ({@link io.flotilla.broker.tier.DeletedTopics}). Calls to the store run on threads of their own, and nothing else waits for them.
 */
@NullMarked
package io.flotilla.broker.tier;

import org.jspecify.annotations.NullMarked;
