package io.flotilla.broker.recovery;

import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import io.flotilla.wire.message.DescribeReplicasResponse.Gap;
import io.flotilla.wire.message.ReplicaHistories;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a group continues without an operator after a restore, and from which copy. It does so only where waiting can save
 * nothing: every replica has answered, no disk is lost, all copies share one history, and no election can succeed.
 */
@NullMarked
final class MostCompleteCopy {
    /** As in an election (Raft 5.4.1). Ties go as in {@code partition recover}, so an operator who runs it too picks the same copy. */
    private static final Comparator<Copy> ORDER = Comparator.comparingInt(Copy::lastTerm)
            .thenComparingLong(Copy::lastIndex)
            .thenComparing(copy -> copy.state() == State.INTACT)
            .thenComparingLong(Copy::commitIndex)
            .thenComparing(Copy::broker, Comparator.reverseOrder());

    private MostCompleteCopy() {}

    enum State {
        /** It has its vote. */
        INTACT,
        /** It abstains only because its directory was rolled back. */
        ROLLED_BACK,
        /** It abstains for another reason. Its old disk may return with more. */
        LOST
    }

    /**
     * Who must answer.
     *
     * @param hosts every broker that has a replica, or is to have one
     * @param established those that had a vote before the change that is under way, if any
     */
    record Group(NodeSet hosts, NodeSet established, Kind kind) {}

    enum Kind {
        /** No assignment names its replicas, so everyone whom any copy names must be among the hosts. */
        METADATA,
        /** Only the hosts can have its records, so it continues empty if they have none. */
        NEVER_MOVED,
        /** A former replica or the object store may have records that the hosts lack. */
        HAS_OTHER_SOURCES
    }

    /** An open replica that knows no leader. */
    record Copy(
            int broker,
            State state,
            int term,
            int lastTerm,
            long lastIndex,
            long commitIndex,
            Configuration members,
            List<Gap> gaps) {}

    /** Returns the copy to continue from, or nothing if the group must wait. */
    static Optional<Copy> choose(Group group, List<Copy> copies) {
        if (!haveAllAnswered(group, copies)) {
            return Optional.empty();
        }
        assert copies.size() == group.hosts().size() : "a broker answered twice: " + copies;
        Copy best = Collections.max(copies, ORDER);
        NodeSet voters = group.established().union(best.members().allVoters());
        NodeSet intact = brokers(copies, State.INTACT);
        boolean mustWait = brokers(copies, State.ROLLED_BACK).isEmpty()
                || !brokers(copies, State.LOST).isDisjointFrom(voters)
                || copies.stream().anyMatch(copy -> canElect(intact, copy.members()))
                || mayHaveSplit(best, copies)
                || divergesAcrossRecovery(best, copies);
        boolean canLead = best.lastIndex() == 0
                ? group.kind() == Kind.NEVER_MOVED
                : best.members().members().contains(best.broker());
        return mustWait || !canLead ? Optional.empty() : Optional.of(best);
    }

    private static boolean haveAllAnswered(Group group, List<Copy> copies) {
        NodeSet answered = brokers(copies);
        return answered.equals(group.hosts())
                && (group.kind() != Kind.METADATA
                        || copies.stream()
                                .allMatch(copy ->
                                        answered.containsAll(copy.members().members())));
    }

    /**
     * Older snapshots may have elected a leader before they learned of their rollback. A longer log of an earlier term then has committed
     * entries that they lack. Its commit index need not show that, because a snapshot may hold an old one.
     */
    private static boolean mayHaveSplit(Copy best, List<Copy> copies) {
        return copies.stream().anyMatch(copy -> copy.lastIndex() > best.lastIndex());
    }

    /** An earlier recovery's term and entries make its log look the most complete, but an original volume has what it gave up. */
    private static boolean divergesAcrossRecovery(Copy best, List<Copy> copies) {
        return copies.stream()
                .anyMatch(copy -> ReplicaHistories.diverges(copy.lastTerm(), copy.lastIndex(), best.gaps()));
    }

    /** A recovery would discard what such a leader commits after the replicas have answered. */
    private static boolean canElect(NodeSet intact, Configuration members) {
        return !members.voters().isEmpty() && Quorum.isQuorum(members, intact::contains);
    }

    private static NodeSet brokers(List<Copy> copies, State state) {
        return brokers(copies.stream().filter(copy -> copy.state() == state).toList());
    }

    private static NodeSet brokers(List<Copy> copies) {
        return NodeSet.of(copies.stream().mapToInt(Copy::broker).toArray());
    }
}
