package io.flotilla.broker.membership;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.ConfigurationPlan;
import io.flotilla.raft.quorum.NodeSet;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The members a group is to have.
 *
 * @param voters the replicas that vote
 * @param preferred the voter that is to lead if the leader does not stay, or {@link QuorumView#NO_NODE} for any
 * @param observers others that only follow the log; for the metadata group, every broker that does not vote
 * @param id tells this goal from others of the same group
 * @param reported whether somebody waits to hear that it is reached
 * @param recoveryTerm see {@link Assignment#recoveryTerm}
 */
public record Goal(NodeSet voters, int preferred, NodeSet observers, long id, boolean reported, int recoveryTerm) {
    /** What a partition's assignment asks for. */
    public static Goal of(Assignment assignment) {
        List<Integer> target = assignment.target();
        return new Goal(
                nodes(target),
                target.get(0),
                NodeSet.EMPTY,
                assignment.offset(),
                assignment.isPending(),
                assignment.recoveryTerm());
    }

    /** What metadata asks for its own group: all brokers that do not vote follow. */
    public static Goal ofMetadata(MetadataImage image) {
        NodeSet voters = nodes(image.metadataVoters());
        return new Goal(
                voters, QuorumView.NO_NODE, nodes(image.brokers().keySet()).minus(voters), 0, false, 0);
    }

    static NodeSet nodes(Collection<Integer> ids) {
        return NodeSet.of(ids.stream().mapToInt(Integer::intValue).toArray());
    }

    /** The next configuration on the way here, or null when there is none now. See {@link ConfigurationPlan}. */
    public Configuration next(Configuration current, NodeSet forgetful, IntPredicate caughtUp) {
        // The plan is about those who vote or will; who only follows stays as it is until the plan rests.
        NodeSet following = current.learners().minus(voters);
        NodeSet learning = current.learners().minus(following);
        Configuration planned = ConfigurationPlan.next(
                new Configuration(current.voters(), learning, current.outgoing()), voters, forgetful, caughtUp);
        if (planned != null) {
            NodeSet learners = planned.learners().union(following).minus(planned.voters());
            return new Configuration(planned.voters(), learners, planned.outgoing());
        }
        NodeSet learners = learning.union(observers.minus(current.voters()));
        boolean rests = !current.isJoint() && !current.voters().isEmpty();
        return rests && !learners.equals(current.learners())
                ? new Configuration(current.voters(), learners, NodeSet.EMPTY)
                : null;
    }

    /** Whether these are the members, and no change is under way. */
    public boolean isReached(Configuration configuration) {
        return !configuration.isJoint()
                && configuration.voters().equals(voters)
                && configuration.learners().equals(observers.minus(voters));
    }
}
