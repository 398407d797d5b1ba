package io.flotilla.log;

import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Seeds of the random tests: a few, or more with {@code -Dflotilla.seeds=COUNT}, or from another start with
 * {@code -Dflotilla.seed=FIRST}.
 */
public final class Seeds {
    private Seeds() {}

    static LongStream few() {
        return seeds(Boolean.getBoolean("flotilla.full") ? 2 : 1);
    }

    static LongStream one() {
        return seeds(1);
    }

    /** Random numbers from a seed; small seeds give as different ones as large. */
    public static Random random(long seed) {
        // The first numbers of java.util.Random are nearly the same for all small seeds.
        return new Random(new SplittableRandom(seed).nextLong());
    }

    /** For a power loss that drops all unsynced writes and all unsynced changes of names. */
    public static Random nothingKept() {
        return new Random(1) {
            @Override
            public int nextInt(int bound) {
                return 0;
            }

            @Override
            public boolean nextBoolean() {
                return false;
            }
        };
    }

    private static LongStream seeds(int usual) {
        long first = Long.getLong("flotilla.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("flotilla.seeds", usual));
    }
}
