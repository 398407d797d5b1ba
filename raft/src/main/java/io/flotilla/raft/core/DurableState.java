package io.flotilla.raft.core;

import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.Trust;
import java.util.List;

/**
 * What recovery found on disk; everything in it is durable.
 *
 * @param hardState term and vote
 * @param baseIndex the index just before the first entry the log holds; 0 if the log is complete
 * @param baseTerm the term of the entry at {@code baseIndex}; 0 for index 0
 * @param termStarts where each term after {@code baseIndex} begins, ascending; the first starts at {@code baseIndex + 1}
 *     unless it continues {@code baseTerm}
 * @param lastIndex the last index of the log; {@code baseIndex} if it is empty
 * @param commitIndex the highest index known to be committed: that of the newest snapshot, or a later durable mark
 * @param configurations the configurations found, ascending by index; the first is in force at {@code baseIndex}
 * @param trust what the files show to be lost. If the replica does not vote, the first {@link Ready} persists that as
 *     {@link HardState#FORGOTTEN}, and later recoveries find it there
 */
public record DurableState(
        HardState hardState,
        long baseIndex,
        int baseTerm,
        List<TermStart> termStarts,
        long lastIndex,
        long commitIndex,
        List<ConfigurationAt> configurations,
        Trust trust) {
    /** Checks that the positions are in order. */
    public DurableState {
        termStarts = List.copyOf(termStarts);
        configurations = List.copyOf(configurations);
        if (baseIndex < 0 || commitIndex < baseIndex || lastIndex < commitIndex) {
            throw new IllegalArgumentException("base " + baseIndex + ", commit " + commitIndex + " and last index "
                    + lastIndex + " are out of order");
        }
    }

    /** The state of a replica that is created now, in a group with these members. */
    public static DurableState fresh(Configuration configuration) {
        return new DurableState(
                HardState.INITIAL, 0, 0, List.of(), 0, 0, List.of(new ConfigurationAt(0, configuration)), Trust.INTACT);
    }
}
