/** Where groups can resume on a copy of a cluster, a backup or a standby, without skipping input whose output the copy lacks. */
@NullMarked
package io.flotilla.broker.resume;

import org.jspecify.annotations.NullMarked;
