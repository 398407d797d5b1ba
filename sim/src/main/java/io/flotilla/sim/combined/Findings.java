package io.flotilla.sim.combined;

import io.flotilla.sim.world.Excuse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Collects what checks object to, the excuses that they need, and what the run has reached. */
public final class Findings {
    private final List<String> violations = new ArrayList<>();
    private final Set<Excuse> excuses = EnumSet.noneOf(Excuse.class);
    private final Set<Reached> reached = EnumSet.noneOf(Reached.class);
    private final Consumer<String> onViolation;
    private final Consumer<Excuse> onExcuse;

    /** Only collects. */
    Findings() {
        this(_ -> {}, _ -> {});
    }

    /** Also passes on each violation and excuse at once. */
    public Findings(Consumer<String> onViolation, Consumer<Excuse> onExcuse) {
        this.onViolation = onViolation;
        this.onExcuse = onExcuse;
    }

    void object(String violation) {
        violations.add(violation);
        onViolation.accept(violation);
    }

    void objectUnless(boolean excused, Excuse excuse, String violation) {
        if (excused) {
            excuse(excuse);
        } else {
            object(violation);
        }
    }

    void excuse(Excuse excuse) {
        excuses.add(excuse);
        onExcuse.accept(excuse);
    }

    void reach(Reached feature) {
        reached.add(feature);
    }

    List<String> violations() {
        return violations;
    }

    Set<Excuse> excuses() {
        return excuses;
    }

    public Set<Reached> reached() {
        return reached;
    }
}
