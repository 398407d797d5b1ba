/** The assignors that the broker offers to consumer groups: pure functions from subscriptions to partitions. */
@NullMarked
package io.flotilla.broker.group.assignor;

import org.jspecify.annotations.NullMarked;
