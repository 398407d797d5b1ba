/** Forced recovery: lets a group continue from its most complete copy after its brokers were restored from volume snapshots. */
@NullMarked
package io.flotilla.broker.recovery;

import org.jspecify.annotations.NullMarked;
