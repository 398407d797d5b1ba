package io.flotilla.sim;

import io.flotilla.sim.world.SimulationFailure;
import java.util.List;

/**
 * What came of a simulation.
 *
 * @param failure what was found wrong, or null
 * @param hash over every event: the same for the same seed and options
 * @param events how many things happened
 * @param virtualNanos how long it took by its own time
 * @param acknowledged records that producers were told are kept
 * @param committed transactions whose commit was acknowledged
 * @param merges of objects in the store
 * @param notes the newest notes of the trace, if one was asked for
 */
record SimResult(
        SimOptions options,
        SimulationFailure failure,
        long hash,
        long events,
        long virtualNanos,
        long acknowledged,
        long committed,
        long merges,
        List<String> notes) {
    boolean passed() {
        return failure == null;
    }
}
