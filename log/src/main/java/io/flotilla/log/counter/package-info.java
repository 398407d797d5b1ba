/** The counter that shows whether a log directory has been rolled back, as by the restore of a volume snapshot. */
@NullMarked
package io.flotilla.log.counter;

import org.jspecify.annotations.NullMarked;
