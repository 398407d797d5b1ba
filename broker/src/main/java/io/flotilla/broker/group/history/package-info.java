/** The recent rebalances of groups of every type. They live in the coordinator's memory, so its successor starts without them. */
@NullMarked
package io.flotilla.broker.group.history;

import org.jspecify.annotations.NullMarked;
