/**
 * Tiered storage as the log sees it: the port to an object store, the names of objects, and the manifest that says which objects hold
 * a partition's older records. The manifest is replicated state: it changes only through entries of the partition's Raft log.
 */
@NullMarked
package io.flotilla.log.remote;

import org.jspecify.annotations.NullMarked;
