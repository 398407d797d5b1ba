package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One system's part in one round; rounds count from 1. */
@NullMarked
record Turn(int round, SystemUnderTest system) {
    /** A-B, B-A, A-B: a machine that drifts then affects all systems alike. */
    static List<Turn> alternating(List<SystemUnderTest> systems, int rounds) {
        List<SystemUnderTest> order = new ArrayList<>(systems);
        List<Turn> turns = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (SystemUnderTest system : order) {
                turns.add(new Turn(round, system));
            }
            Collections.reverse(order);
        }
        return turns;
    }
}
