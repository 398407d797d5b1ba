/**
 * Writes the objects of tiered topics and of backups. A partition's leader uploads and merges them, deletes expired ones and sweeps orphans
 * ({@link io.flotilla.broker.objectstore.write.TieredPartitions}); the metadata leader deletes the objects of deleted topics
 * ({@link io.flotilla.broker.objectstore.write.DeletedTopics}). Calls to the store run on threads of their own, and nothing else waits for them.
 */
@NullMarked
package io.flotilla.broker.objectstore.write;

import org.jspecify.annotations.NullMarked;
