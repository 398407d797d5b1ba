package io.flotilla.broker.request;

import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/** The broker's memory for fetch responses, as one request sees it. Supplies the most bytes of records that the response may have now. */
@NullMarked
@FunctionalInterface
public interface FetchMemory extends IntSupplier {
    /** The throttle time of a fetch that gets no records for lack of memory. */
    int THROTTLE_MS = 50;

    /** Counts records that the request keeps in memory, until it is answered; a negative number frees them sooner. Any thread. */
    default void hold(int bytes) {}

    /** Has the connection encode this request's response, and send it so much later. */
    default void delayResponse(int ms) {}

    /** Returns whether there is no memory even for one batch, so that the fetch must be throttled. */
    default boolean isExhausted() {
        return false;
    }
}
