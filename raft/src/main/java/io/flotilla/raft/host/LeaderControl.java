package io.flotilla.raft.host;

import io.flotilla.raft.core.TransferResult;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/** Changes which replica leads a group. Call it on the replica's loop. A refusal is a result, never an exception. */
@NullMarked
public interface LeaderControl {
    /**
     * Hands leadership to this node.
     *
     * @param reason for the {@link ElectionCause}: a clause about this broker, such as {@code it is stopping}
     * @return what became of it at once; success shows as a change of role
     */
    TransferResult transferLeadership(int target, String reason);

    /**
     * Hands leadership to the most caught-up voter that can be reached. What was proposed before may still be committed.
     *
     * @param allowed the nodes that may take over
     * @param reason as for {@link #transferLeadership(int, String)}
     * @return false when this replica does not lead, or nobody can take over
     */
    boolean handOver(IntPredicate allowed, String reason);

    /** Why this replica last lost its leader, or has had none. On a leader, that is the cause of its election. */
    ElectionCause electionCause();
}
