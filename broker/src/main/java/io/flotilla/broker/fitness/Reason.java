package io.flotilla.broker.fitness;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Why a broker is unfit to lead; those that block writes come first. Brokers, tools and metrics exchange the {@link #label}, so names must stay. */
public enum Reason {
    DISK_FULL,
    DISK_HANGING,
    DISK_SLOW,
    /** See {@link Fitness#isInMinority}. */
    MINORITY,
    /** The broker has no link with a peer that is alive. */
    BROKEN_LINK,
    /** A link keeps stalling. */
    LOSSY_LINK,
    /** The system clock disagrees with the other brokers', and is the odd one out. */
    CLOCK_SKEW;

    /** The name in lower case, such as {@code disk_full}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether a leader with this problem cannot write, so that even a slow successor is better. */
    public boolean blocksWrites() {
        return this == DISK_FULL || this == DISK_HANGING;
    }

    /** Empty for a reason of a later release. */
    static Optional<Reason> of(String label) {
        return Arrays.stream(values())
                .filter(reason -> reason.label().equals(label))
                .findFirst();
    }
}
