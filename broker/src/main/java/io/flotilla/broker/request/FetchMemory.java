package io.flotilla.broker.request;

import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/** The broker's memory for fetch responses, as one request sees it. Supplies the most bytes of records that the response may have now. */
@NullMarked
@FunctionalInterface
public interface FetchMemory extends IntSupplier {
    /** Counts records that the request keeps in memory, until it is answered. Call it on the connection's loop. */
    default void hold(int bytes) {}
}
