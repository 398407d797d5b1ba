/** Rate limiting for background work, shared by the log and the broker. */
@NullMarked
package io.flotilla.log.rate;

import org.jspecify.annotations.NullMarked;
