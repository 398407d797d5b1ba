/** Limits on the heap that clients fill with state which outlasts their requests. */
@NullMarked
package io.flotilla.broker.heap;

import org.jspecify.annotations.NullMarked;
