package io.flotilla.broker.model;

import org.jspecify.annotations.NullMarked;

/** Writes counts in messages for people. */
@NullMarked
public final class Counts {
    private Counts() {}

    /** Returns a text such as {@code 1 replica} or {@code 2 replicas}. */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
