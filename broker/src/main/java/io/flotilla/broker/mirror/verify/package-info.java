/** Reads a mirror and its source for {@code flotilla mirror verify}, which gets only digests. */
@NullMarked
package io.flotilla.broker.mirror.verify;

import org.jspecify.annotations.NullMarked;
