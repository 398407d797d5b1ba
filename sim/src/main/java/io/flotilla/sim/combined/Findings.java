package io.flotilla.sim.combined;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Collects what checks object to, and what the run has reached. */
public final class Findings {
    private final List<String> violations = new ArrayList<>();
    private final Set<Reached> reached = EnumSet.noneOf(Reached.class);
    private final Consumer<String> onViolation;

    /** Only collects. */
    Findings() {
        this(_ -> {});
    }

    /** Also passes on each violation at once. */
    public Findings(Consumer<String> onViolation) {
        this.onViolation = onViolation;
    }

    void object(String violation) {
        violations.add(violation);
        onViolation.accept(violation);
    }

    void reach(Reached feature) {
        reached.add(feature);
    }

    List<String> violations() {
        return violations;
    }

    public Set<Reached> reached() {
        return reached;
    }
}
