/**
 * The backups of untiered partitions in the object store ({@link io.flotilla.broker.objectstore.generation.Generations}), and what a restore
 * finds of any partition ({@link io.flotilla.broker.objectstore.generation.RestorePoints}). See {@code docs/internals/backups.md}.
 */
@NullMarked
package io.flotilla.broker.objectstore.generation;

import org.jspecify.annotations.NullMarked;
