package io.flotilla.sim;

import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import java.util.List;
import java.util.Set;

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
 * @param excuses those that applied
 * @param notes the newest notes of the trace, if one was asked for
 */
public record SimResult(
        SimOptions options,
        SimulationFailure failure,
        long hash,
        long events,
        long virtualNanos,
        long acknowledged,
        long committed,
        long merges,
        Set<Excuse> excuses,
        List<String> notes) {
    static SimResult of(
            SimOptions options,
            SimulationFailure failure,
            SimWorld world,
            long acknowledged,
            long committed,
            long merges) {
        return new SimResult(
                options,
                failure,
                world.trace().hash(),
                world.happened(),
                world.now(),
                acknowledged,
                committed,
                merges,
                world.excuses(),
                world.trace().notes());
    }

    public boolean passed() {
        return failure == null;
    }
}
