package io.flotilla.broker.clients;

import org.jspecify.annotations.Nullable;

/**
 * A writer or a reader of a topic. A client that does both is two of these.
 *
 * @param names null for the sum of the clients beyond the limits
 */
record TopicClient(boolean writes, @Nullable ClientNames names) {
    /** Returns the entry that takes over this client's counters when it is evicted. */
    TopicClient others() {
        return new TopicClient(writes, null);
    }
}
