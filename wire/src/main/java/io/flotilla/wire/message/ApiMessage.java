package io.flotilla.wire.message;

import java.util.function.IntConsumer;

/** A request or a response. */
public interface ApiMessage extends Message {
    /** The number of the API it belongs to. */
    short apiKey();

    /** Returns how long a response asks its client to pause, in milliseconds; 0 if it has no such field. */
    default int throttleTimeMs() {
        return 0;
    }

    /** Returns a copy with another throttle time, which shares this message's buffers; this message if it has no such field. */
    default ApiMessage withThrottleTimeMs(int throttleTimeMs) {
        return this;
    }

    /** Passes each error code of a response to the action, those of its topics and partitions included, but not NONE. */
    default void forEachError(IntConsumer action) {}
}
