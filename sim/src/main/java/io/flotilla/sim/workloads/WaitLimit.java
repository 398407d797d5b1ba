package io.flotilla.sim.workloads;

import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimWorld;
import org.jspecify.annotations.NullMarked;

/** Fails the run if a client gets no service for long although no fault touches what it uses. */
@NullMarked
final class WaitLimit {
    /** Covers the longest pause before brokers dial each other again, and a follower that catches up. */
    private static final long LIMIT_MS = 2_000;

    private final SimWorld world;
    private long since;

    WaitLimit(SimWorld world) {
        this.world = world;
        this.since = world.now();
    }

    /** The client was served, or a fault excuses its wait so far. */
    void reset() {
        since = world.now();
    }

    /** Takes a description of what the client waits for. */
    void check(SimClient client, String awaited) {
        if (world.now() - since > LIMIT_MS * SimWorld.MILLIS) {
            world.fail(
                    "%s has waited %d ms for %s, which no fault touches".formatted(client.name(), LIMIT_MS, awaited),
                    null);
        }
    }
}
