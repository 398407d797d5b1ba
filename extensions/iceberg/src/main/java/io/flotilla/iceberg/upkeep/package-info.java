/** Keeps a table's snapshots and files bounded: expires snapshots, merges Flotilla's small files, and deletes its unused ones. */
@NullMarked
package io.flotilla.iceberg.upkeep;

import org.jspecify.annotations.NullMarked;
