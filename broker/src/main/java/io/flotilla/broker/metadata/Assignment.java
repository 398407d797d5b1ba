package io.flotilla.broker.metadata;

import java.util.ArrayList;
import java.util.List;

/**
 * Where a partition's replicas are, and where they are to be (KIP-455). Says what is wanted; how far its Raft group has come on
 * the way there is known to the group's leader alone, which reports when it has arrived.
 *
 * @param replicas the brokers that are, become or cease to be replicas, in the wanted order: the preferred leader first
 * @param adding those of them that are not replicas yet
 * @param removing those of them that are to go
 * @param leaving others, of a reassignment that was cancelled or replaced, that may still be members of the Raft group. They
 *     keep their data until the leader has reported that they are not.
 * @param offset of the metadata record that said so: tells one assignment of a partition from another. Of one that is not pending it tells as
 *     well that the group consisted of these replicas then, and went on with what they had.
 * @param reached the last one that was reached: this one, if it is not pending
 * @param founding how the partition began
 * @param recoveryTerm the term of a leader after the partition's last forced recovery; 0 if none is recorded
 */
public record Assignment(
        List<Integer> replicas,
        List<Integer> adding,
        List<Integer> removing,
        List<Integer> leaving,
        long offset,
        Reached reached,
        Founding founding,
        int recoveryTerm) {
    /**
     * An assignment that was not pending: the partition's group consisted of its replicas.
     *
     * @param offset of the metadata record that said so
     * @param until offset of the record that asked for others; nobody else can have joined the group before
     */
    public record Reached(List<Integer> replicas, long offset, long until) {
        private static Reached now(List<Integer> replicas, long offset) {
            return new Reached(replicas, offset, Long.MAX_VALUE);
        }
    }

    /**
     * How a partition began. Who has had a replica ever since, and finds no data on disks that are older than the partition, has never
     * had any: whatever assignments there were in between, which it need not have seen.
     *
     * @param replicas the brokers that the partition was made on
     * @param offset of the metadata record that made it
     * @param faithful those of them that were to have a replica ever since
     */
    public record Founding(List<Integer> replicas, long offset, List<Integer> faithful) {}

    /** Of a new partition. */
    public static Assignment original(List<Integer> replicas, long offset) {
        List<Integer> all = List.copyOf(replicas);
        return new Assignment(
                all,
                List.of(),
                List.of(),
                List.of(),
                offset,
                Reached.now(all, offset),
                new Founding(all, offset, all),
                0);
    }

    /** Another one that takes the place of this. */
    public Assignment next(
            List<Integer> nextReplicas,
            List<Integer> nextAdding,
            List<Integer> nextRemoving,
            List<Integer> nextLeaving,
            long nextOffset) {
        List<Integer> faithful = founding.faithful().stream()
                .filter(broker -> nextReplicas.contains(broker) || nextLeaving.contains(broker))
                .toList();
        boolean isNextPending = !nextAdding.isEmpty() || !nextRemoving.isEmpty() || !nextLeaving.isEmpty();
        Reached last = isPending() ? reached : new Reached(replicas, offset, nextOffset);
        return new Assignment(
                List.copyOf(nextReplicas),
                List.copyOf(nextAdding),
                List.copyOf(nextRemoving),
                List.copyOf(nextLeaving),
                nextOffset,
                isNextPending ? last : Reached.now(List.copyOf(nextReplicas), nextOffset),
                new Founding(founding.replicas(), founding.offset(), faithful),
                recoveryTerm);
    }

    /** The same assignment after a forced recovery. */
    public Assignment recoveredIn(int term) {
        return new Assignment(replicas, adding, removing, leaving, offset, reached, founding, term);
    }

    /** The replicas there are to be, the preferred leader first. */
    public List<Integer> target() {
        return removing.isEmpty() ? replicas : without(replicas, removing);
    }

    /** The replicas there were before the reassignment under way, and will be again if it is cancelled. */
    public List<Integer> origin() {
        return adding.isEmpty() ? replicas : without(replicas, adding);
    }

    /** Whether users see a reassignment. */
    public boolean isReassigning() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** Whether the partition's leader is to report when the Raft group consists of the target alone. */
    public boolean isPending() {
        return isReassigning() || !leaving.isEmpty();
    }

    /** Whether this broker is to have a replica open. */
    public boolean isHostedBy(int broker) {
        return replicas.contains(broker) || leaving.contains(broker);
    }

    /** Whether no other broker has a replica, or is to have one. */
    public boolean isOnlyOn(int broker) {
        return replicas.equals(List.of(broker)) && leaving.isEmpty();
    }

    /** Whether the partition has exactly two replicas, and is not moving. */
    public boolean isPair() {
        return replicas.size() == 2 && !isPending();
    }

    /** Whether the partition {@link #isPair}, on the two brokers that it began on and has never left. */
    public boolean isFoundingPair() {
        return isPair()
                && founding.replicas().size() == 2
                && founding.faithful().size() == 2;
    }

    /** The elements of the first that are not in the second, in order. */
    public static List<Integer> without(List<Integer> all, List<Integer> others) {
        List<Integer> rest = new ArrayList<>(all);
        rest.removeAll(others);
        return List.copyOf(rest);
    }
}
