package io.flotilla.itests.differential.client;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** A step's choices. Both brokers get the same rolls, provided that the step rolls in the same order. */
public final class Dice {
    /** A higher share reaches requests with two faults sooner, and deep states later. */
    static final int ODD_PERCENT = Integer.getInteger("flotilla.differential.odd", 10);

    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    public boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    /** Both bounds are included. */
    public int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    @SafeVarargs
    public final <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    public <T> T among(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns the usual value in all but {@link #ODD_PERCENT} of the rolls. */
    @SafeVarargs
    public final <T> T mostly(T usual, T... odd) {
        T other = odd[random.nextInt(odd.length)];
        return chance(100 - ODD_PERCENT) ? usual : other;
    }

    /** Returns a list that mostly has one element, sometimes two or three, and rarely none. */
    public <T> List<T> some(Supplier<T> element) {
        int roll = random.nextInt(100);
        return times(roll < 3 ? 0 : roll < 70 ? 1 : roll < 92 ? 2 : 3, element);
    }

    public <T> List<T> times(int count, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            list.add(element.get());
        }
        return list;
    }
}
