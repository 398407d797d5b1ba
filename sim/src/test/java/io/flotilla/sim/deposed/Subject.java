package io.flotilla.sim.deposed;

import io.flotilla.wire.frame.ApiKey;
import java.util.List;

/** The state of one kind of leader, which changes while the old leader is cut off. Its constructor creates the old state. */
interface Subject {
    /** The partition whose leader answers the probes, as {@code topic-N}. */
    String partition();

    /** The partition whose leader answers an API. */
    default String partitionFor(ApiKey api) {
        return partition();
    }

    /** Commits the newer state at the successor. */
    void change();

    /** The successor gets them in this order, so those that write there come last. */
    List<Probe<?>> probes();
}
