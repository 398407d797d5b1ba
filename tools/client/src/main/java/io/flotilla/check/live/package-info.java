/**
 * Judges records as they arrive, in memory that does not grow with their number. {@link io.flotilla.check.Checker} needs a whole history;
 * here one writer numbers each partition's records, so a reader only has to count. Pure, like its parent.
 */
@NullMarked
package io.flotilla.check.live;

import org.jspecify.annotations.NullMarked;
