package io.flotilla.broker.group.membership;

import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How far a member has come toward its target; Kafka's "current assignment". The member holds both what it is assigned and what it is
 * revoking. Both map each thing to the epoch in which the member got it.
 *
 * @param previousEpoch the epoch that the member still uses if it missed the last response
 */
public record Progress<T extends Comparable<T>>(
        int epoch, int previousEpoch, Phase phase, SortedMap<T, Integer> assigned, SortedMap<T, Integer> revoking) {
    /** What the member's reconciliation waits for. The order is that of Kafka's codes. */
    public enum Phase {
        /** Nothing: it has its whole target of {@link Progress#epoch}. */
        STABLE,
        /** For the member to confirm a revocation. It keeps its old epoch meanwhile. */
        UNREVOKED,
        /** For other members to give up parts of its target. */
        UNRELEASED;

        /** Returns the number that {@link #of} reads. */
        public byte code() {
            return (byte) Arrays.asList(values()).indexOf(this);
        }

        /** Returns the phase with this ordinal. An unknown one reads as UNRELEASED, which makes the next heartbeat work it out again. */
        public static Phase of(int ordinal) {
            return ordinal >= 0 && ordinal < values().length ? values()[ordinal] : UNRELEASED;
        }
    }

    public Progress {
        assigned = Collections.unmodifiableSortedMap(new TreeMap<>(assigned));
        revoking = Collections.unmodifiableSortedMap(new TreeMap<>(revoking));
    }

    /** Returns the progress of a member that is just joining. */
    public static <T extends Comparable<T>> Progress<T> joining() {
        return new Progress<T>(0, 0, Phase.STABLE, new TreeMap<>(), new TreeMap<>());
    }

    public boolean isReconciledTo(int targetEpoch) {
        return phase == Phase.STABLE && epoch == targetEpoch;
    }

    /** Returns what the member is assigned or still revoking. */
    public SortedSet<T> held() {
        SortedSet<T> held = new TreeSet<>(assigned.keySet());
        held.addAll(revoking.keySet());
        return held;
    }

    int heldCount() {
        return assigned.size() + revoking.size();
    }

    public boolean holds(T thing) {
        return assigned.containsKey(thing) || revoking.containsKey(thing);
    }

    /** Returns whether the member has held a thing without a break since that epoch, so that a commit from then is safe (KIP-1251). */
    public boolean holdsSince(T thing, int memberEpoch) {
        Integer since = assigned.containsKey(thing) ? assigned.get(thing) : revoking.get(thing);
        return since != null && since <= memberEpoch;
    }

    /** Returns whether a heartbeat is from the present: it has this epoch, or it missed one response and claims nothing that it lost. */
    boolean accepts(int memberEpoch, @Nullable Set<T> owned) {
        return memberEpoch == epoch
                || (memberEpoch < epoch
                        && memberEpoch == previousEpoch
                        && owned != null
                        && assigned.keySet().containsAll(owned));
    }

    /** Returns this progress with the assigned things that fail the test moved to {@link #revoking}. */
    Progress<T> keepingOnly(Predicate<T> keep) {
        SortedMap<T, Integer> kept = new TreeMap<>();
        SortedMap<T, Integer> lost = new TreeMap<>(revoking);
        assigned.forEach((thing, since) -> (keep.test(thing) ? kept : lost).put(thing, since));
        return new Progress<>(epoch, previousEpoch, lost.isEmpty() ? phase : Phase.UNREVOKED, kept, lost);
    }

    /** Returns whether the member may still use something that it is revoking; {@code owned} is null if it did not say. */
    boolean awaitsRevocation(@Nullable Set<T> owned) {
        return !revoking.isEmpty() && (owned == null || !Collections.disjoint(owned, revoking.keySet()));
    }
}
