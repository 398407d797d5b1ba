/** The console's picture of one partition's Raft group. */
@NullMarked
package io.flotilla.console.partition;

import org.jspecify.annotations.NullMarked;
