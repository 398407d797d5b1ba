package io.flotilla.sim.oracles;

import io.flotilla.log.PartitionLog;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.sim.world.SimProcess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the replicas of one partition must agree on. Raft gives a partition one history. A forced recovery or a restore of volumes begins
 * another, and replicas that do not know of it may continue the old one. Raft's promises hold within each history.
 */
@NullMarked
final class PartitionTruth {
    /** The newest history at one moment. */
    record Moment(CommittedLog history, long lastIndex, int lastTerm, Configuration members) {
        static Moment beforeCreation() {
            return new Moment(new CommittedLog(), 0, 0, Configuration.NONE);
        }
    }

    /** Every history, the oldest first. A log that returns on an old volume may belong to any of them. */
    private final List<CommittedLog> histories = new ArrayList<>();

    /** The histories that may still elect a leader, by their first term. It always has the key 0. */
    private final NavigableMap<Integer, CommittedLog> open = new TreeMap<>();

    /** By term, since the last restore: restored volumes have forgotten their later votes. */
    private final Map<Integer, SimProcess> leaders = new HashMap<>();

    /** By term, every broker that has ever led. */
    private final Map<Integer, Set<Integer>> leaderIds = new HashMap<>();

    /** The index after which the next recovery may give up committed entries; empty if it may give up none. */
    private OptionalLong base = OptionalLong.empty();

    /** Replaces the {@link #base} after an election. Restored volumes may elect a leader that lacks what the newest one has. */
    private OptionalLong baseAfterElection = OptionalLong.empty();

    /** The group's members at its last commit. */
    Configuration members = Configuration.NONE;

    /** In virtual nanoseconds. */
    long lastElection;

    boolean startedFromSnapshot;

    PartitionTruth() {
        begin(0, new CommittedLog());
    }

    /** The history with the highest terms. */
    CommittedLog newest() {
        return open.lastEntry().getValue();
    }

    CommittedLog historyIn(int term) {
        return open.floorEntry(Math.max(0, term)).getValue();
    }

    /**
     * Returns the history to which a follower's committed entries belong. If none has them all, they must extend that of its term.
     *
     * @param from the entries before this index are known to agree with {@code before}
     */
    CommittedLog historyOf(PartitionLog log, int term, CommittedLog before, long from) {
        CommittedLog expected = historyIn(term);
        if (histories.size() == 1 || expected.contains(log, from)) {
            return expected;
        }
        return before.contains(log, from)
                ? before
                : histories.reversed().stream()
                        .filter(history -> history.contains(log, from))
                        .findFirst()
                        .orElse(expected);
    }

    /** Returns the last committed index that a leader of this term must hold. */
    long requiredOf(int term) {
        long committed = historyIn(term).committedUpTo(term);
        return followsRecovery(term) ? base.orElse(committed) : committed;
    }

    /** Returns how many committed entries a leader of this term holds. */
    long heldBy(PartitionLog log, int term) {
        return originOf(log, term).sharedWith(log);
    }

    /** Returns the history that a new leader continues, or begins. */
    CommittedLog elect(PartitionLog log, int term) {
        if (followsRecovery(term)) {
            CommittedLog origin = originOf(log, term);
            begin(term, origin.prefix(origin.sharedWith(log), term));
            base = OptionalLong.empty();
            baseAfterElection = OptionalLong.empty();
        } else if (baseAfterElection.isPresent()) {
            base = baseAfterElection;
        }
        CommittedLog history = historyIn(term);
        history.lastTerm = Math.max(history.lastTerm, term);
        return history;
    }

    private boolean followsRecovery(int term) {
        return RecoveryTerms.isRecoveryBetween(historyIn(term).lastTerm, term);
    }

    /** An operator may choose any history to recover from. */
    private CommittedLog originOf(PartitionLog log, int term) {
        return followsRecovery(term) && base.isPresent()
                ? histories.stream()
                        .max(Comparator.comparingLong(history -> history.sharedWith(log)))
                        .orElseThrow()
                : historyIn(term);
    }

    /** Records a leader, and returns another process that has led in the same term, or null. */
    @Nullable
    SimProcess rivalOf(SimProcess leader, int term) {
        SimProcess other = leaders.putIfAbsent(term, leader);
        return Objects.equals(other, leader) ? null : other;
    }

    void led(int broker, int term) {
        leaderIds.computeIfAbsent(term, _ -> new HashSet<>()).add(broker);
    }

    boolean hasLed(int broker, int term) {
        return leaderIds.getOrDefault(term, Set.of()).contains(broker);
    }

    boolean hasHadLeader(int term) {
        return leaderIds.containsKey(term);
    }

    /** Lets the next forced recovery give up the entries after an index. */
    void rebase(long survivorIndex) {
        base = OptionalLong.of(survivorIndex);
        baseAfterElection = OptionalLong.empty();
    }

    Moment now() {
        return new Moment(newest(), newest().lastIndex(), newest().lastTerm, members);
    }

    /** Whether a restore of these brokers may cost committed entries. A minority must cost none. */
    boolean losesMajority(NodeSet restored, Moment oldest) {
        return Oracle.isDecided(members, restored::contains) || Oracle.isDecided(oldest.members(), restored::contains);
    }

    /**
     * Continues from what was committed at the oldest snapshot, which every majority of the snapshots has.
     *
     * @param mostComplete the last committed index that any restored volume has. An automatic recovery must keep it.
     */
    void restore(NodeSet restored, Moment oldest, long mostComplete) {
        if (restored.containsAll(members.members())) {
            open.clear();
        }
        open.headMap(RecoveryTerms.lastBeforeGap(oldest.lastTerm()), true).clear();
        begin(0, oldest.history().prefix(oldest.lastIndex(), oldest.lastTerm()));
        leaders.clear();
        base = OptionalLong.of(Math.max(mostComplete, oldest.lastIndex()));
        baseAfterElection = OptionalLong.of(oldest.lastIndex());
    }

    private void begin(int firstTerm, CommittedLog history) {
        histories.add(history);
        open.put(firstTerm, history);
    }
}
