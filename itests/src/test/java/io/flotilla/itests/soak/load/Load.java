package io.flotilla.itests.soak.load;

import java.time.Duration;

/** Clients that work on threads of their own from construction on, and report violations to the {@link Journal}. */
public interface Load {
    /** Within this time, everything must work again after a fault. */
    Duration PATIENCE = Duration.ofMinutes(4);

    /** A number that grows while the clients get their work done. Does not block. */
    long progress();

    /**
     * Stops the clients and checks the result. No fault is in effect.
     *
     * @return a summary
     * @throws AssertionError for a violation
     */
    String finish() throws Exception;
}
