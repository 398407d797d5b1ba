package io.flotilla.broker.clients;

import org.jspecify.annotations.Nullable;

/**
 * A writer or a reader of a topic. A client that does both is two of these.
 *
 * @param names null for the sum of the clients beyond the limits
 * @param rack a reader's {@code client.rack}; empty without one, and for a writer
 */
record TopicClient(boolean writes, @Nullable ClientNames names, String rack) {
    TopicClient {
        rack = writes ? "" : rack;
    }

    /** Returns the entry that takes over this client's counters when it is evicted. */
    TopicClient others() {
        return new TopicClient(writes, null, "");
    }
}
