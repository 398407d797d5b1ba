/** Mirroring as the log sees it: the Raft entries that say whose copy a partition is, and when it stopped being one. */
@NullMarked
package io.flotilla.log.mirror;

import org.jspecify.annotations.NullMarked;
