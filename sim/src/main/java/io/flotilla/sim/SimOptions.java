package io.flotilla.sim;

import io.flotilla.sim.faults.Fault;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a simulation is to be; everything else follows from the seed.
 *
 * @param brokers brokers in the cluster, 3 to 7
 * @param faults kinds of faults that may happen; each seed draws some of them and how often they come
 * @param seconds virtual time during which faults happen
 * @param readable whether to keep a trace in words
 * @param mirrors whether a second cluster mirrors the first
 * @param unhealed whether every seed leaves a fault unhealed, and not only some
 * @param always those of the faults that every seed draws
 */
public record SimOptions(
        long seed,
        int brokers,
        Set<Fault> faults,
        int seconds,
        boolean readable,
        boolean mirrors,
        boolean unhealed,
        Set<Fault> always) {
    public SimOptions(long seed, int brokers, Set<Fault> faults, int seconds, boolean readable) {
        this(seed, brokers, faults, seconds, readable, false, false, Set.of());
    }

    SimOptions withSeed(long other) {
        return new SimOptions(other, brokers, faults, seconds, readable, mirrors, unhealed, always);
    }

    /** What plays this again, with its trace. */
    String command() {
        String kinds = faults.size() == Fault.values().length
                ? ""
                : " --faults " + (faults.isEmpty() ? "none" : names(faults));
        return String.format(
                Locale.ROOT,
                "bin/flotilla sim%s%s --seed %d --brokers %d --minutes %.4f%s --trace",
                mirrors ? " --mirror" : "",
                unhealed ? " --unhealed" : "",
                seed,
                brokers,
                seconds / 60.0,
                kinds + (always.isEmpty() ? "" : " --always " + names(always)));
    }

    private static String names(Set<Fault> kinds) {
        return kinds.stream().map(Fault::option).collect(Collectors.joining(","));
    }

    SimOptions withMirror() {
        return new SimOptions(seed, brokers, faults, seconds, readable, true, unhealed, always);
    }

    SimOptions withUnhealedFault() {
        return new SimOptions(seed, brokers, faults, seconds, readable, mirrors, true, always);
    }

    public SimOptions withTrace() {
        return new SimOptions(seed, brokers, faults, seconds, true, mirrors, unhealed, always);
    }
}
