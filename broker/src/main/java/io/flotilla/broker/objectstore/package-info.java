/**
 * Everything that the broker does with an object store. {@link io.flotilla.broker.objectstore.ObjectStores} opens the store; the formats
 * of objects are in {@code io.flotilla.log.remote}.
 *
 * <ul>
 *   <li>{@code read} serves tiered records.
 *   <li>{@code write} uploads, merges, checks and deletes a partition's objects, for tiered topics and for backups.
 *   <li>{@code backup}, {@code generation} and {@code undo} keep the lists that name those objects.
 *   <li>{@code cluster} saves and restores the state that is not records.
 *   <li>{@code restore} restores topics and schemas.
 *   <li>{@code api} answers the commands' requests, and {@code components} assembles the whole.
 * </ul>
 */
@NullMarked
package io.flotilla.broker.objectstore;

import org.jspecify.annotations.NullMarked;
