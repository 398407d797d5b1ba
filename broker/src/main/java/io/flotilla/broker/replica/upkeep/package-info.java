/** What keeps background work on many replicas cheap and short. It knows nothing of what a replica is. */
@NullMarked
package io.flotilla.broker.replica.upkeep;

import org.jspecify.annotations.NullMarked;
