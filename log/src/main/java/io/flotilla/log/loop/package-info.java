/** Hands tasks to event loops in bulk and with few wake-ups. Shared by the log and the broker. */
@NullMarked
package io.flotilla.log.loop;

import org.jspecify.annotations.NullMarked;
