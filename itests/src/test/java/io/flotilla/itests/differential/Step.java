package io.flotilla.itests.differential;

import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One step of a sequence.
 *
 * @param index its place in the sequence that the seed draws
 * @param seed decides all its choices
 */
record Step(int index, Family family, StepKind kind, long seed) {
    /** For this many steps, a sequence keeps to one family. */
    private static final int STRETCH = 60;

    /** Draws a sequence. One step in five comes from any family, so that families disturb each other. */
    static List<Step> draw(long seed, List<Family> families, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Step> steps = new ArrayList<>();
        Family focus = families.get(0);
        for (int index = 0; index < count; index++) {
            if (index % STRETCH == 0) {
                focus = families.get(random.nextInt(families.size()));
            }
            Family family = random.nextInt(5) == 0 ? families.get(random.nextInt(families.size())) : focus;
            steps.add(new Step(index, family, kindOf(family, random), random.nextLong()));
        }
        return steps;
    }

    private static StepKind kindOf(Family family, SplittableRandom random) {
        List<StepKind> kinds = family.kinds();
        int roll = random.nextInt(kinds.stream().mapToInt(StepKind::weight).sum());
        for (StepKind kind : kinds) {
            roll -= kind.weight();
            if (roll < 0) {
                return kind;
            }
        }
        throw new AssertionError();
    }
}
