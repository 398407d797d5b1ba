package io.flotilla.broker.resume;

import org.jspecify.annotations.Nullable;

/**
 * How much of a partition a group has finished: a consumer group's offset, or a queue's state. A standby keeps two of them. The <i>newest</i>
 * is the last that it copied. The <i>safe</i> one is earlier, so that the standby has all its output. A failover chooses between them.
 */
public interface Progress<P extends Progress<P>> {
    /** Whether this has finished every record that the other has. */
    boolean includes(P other);

    /** Returns progress that both include; the other one itself, if this includes it. */
    P limitedTo(P other);

    /**
     * Returns the safe progress to store. What was safe stays safe, also if a round could not read the group, or a new metadata leader knows
     * no safe progress yet. Only a group that moves back at the source lowers it.
     *
     * @param stored the safe progress so far; null if there is none
     * @param reported what the link now knows to be safe
     */
    static <P extends Progress<P>> P safe(@Nullable P stored, P reported, P newest) {
        return (stored != null && stored.includes(reported) ? stored : reported).limitedTo(newest);
    }
}
