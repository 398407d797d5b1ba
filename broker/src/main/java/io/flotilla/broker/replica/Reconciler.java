package io.flotilla.broker.replica;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.membership.Membership;
import io.flotilla.broker.membership.Membership.Step;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.core.ChangeResult;
import io.flotilla.raft.core.MembersNews;
import io.flotilla.raft.core.PeerStatus;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.ReadIndexCallback;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.ConfigurationPlan;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import java.util.StringJoiner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the members of a group to what metadata wants, one configuration at a time, while this replica leads. It remembers
 * nothing: what to do next follows from the goal and from the configuration in the log, so another leader goes on where this
 * one stopped, and another goal turns it round at any step. Used on the replica's loop only.
 */
final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final LogBursts.Kind CHANGES =
            new LogBursts.Kind(LOG, "Partitions led here changed their members {} more times");

    /** How often an unfinished change is looked at where nothing else tells that it can go on. */
    private static final long LOOK_MS = 200;

    /** In so many looks, 2 s, a broker that lives has opened a new replica. */
    private static final int LOOKS_TO_OPEN = 10;

    private final String name;
    private final EventLoop loop;
    private final Assignments assignments;
    private final LogBursts logBursts;
    private final PartitionId partition;
    private RaftGroup group;
    private Goal goal;
    private MembersNews news;
    private boolean leading;
    private boolean fresh;
    private boolean asking;
    private boolean scheduled;
    private boolean hasSlot;
    private boolean reportingRecovery;
    /** Looks that are left to new replicas to be opened. */
    private int patience;

    private volatile Membership membership = Membership.UNKNOWN;

    Reconciler(PartitionId partition, String name, EventLoop loop, Assignments assignments, LogBursts logBursts) {
        this.partition = partition;
        this.name = name;
        this.loop = loop;
        this.assignments = assignments;
        this.logBursts = logBursts;
    }

    /** How far things are. Any thread. */
    Membership membership() {
        return membership;
    }

    void start(RaftGroup started) {
        group = started;
    }

    /** Metadata wants these members. */
    void want(Goal wanted) {
        if (!wanted.equals(goal)) {
            goal = wanted;
            look();
        }
    }

    /** Something about the members is new. */
    void changed(MembersNews changed) {
        news = changed;
        look();
    }

    /** This replica leads and has committed in its term, or no longer does. */
    void lead(boolean now) {
        leading = now;
        fresh = false;
        look();
    }

    /** Does what can be done now. */
    private void look() {
        reportRecovery();
        if (!leading || goal == null) {
            membership = Membership.UNKNOWN;
            giveSlotBack();
            return;
        }
        RaftCore core = group.core();
        Configuration current = core.configuration();
        boolean reached = goal.isReached(current)
                && core.forgetfulPeers().intersection(goal.voters()).isEmpty();
        if (reached && (news == null || news.committed()) && !goal.reported()) {
            publish(current, Step.NONE, "");
            giveSlotBack();
            return;
        }
        if (!fresh) {
            publish(current, Step.COMMITTING, "this broker's metadata to be up to date");
            refresh();
        } else if (isStranded(core, current)) {
            propose(current, ConfigurationPlan.back(current));
        } else if (news != null && !news.committed() && !isRetreat(current)) {
            publish(
                    current,
                    Step.COMMITTING,
                    "entry " + news.inForce().index() + " to be committed by a majority of "
                            + (current.isJoint() ? current.outgoing() + " and of " : "") + current.voters());
        } else if (reached) {
            publish(current, Step.REPORTING, "the leader of the cluster metadata");
            giveSlotBack();
            report();
        } else {
            step(core, current);
        }
        lookAgainLater();
    }

    private void step(RaftCore core, Configuration current) {
        Configuration next = goal.next(current, core.forgetfulPeers(), core::isCaughtUp);
        if (next == null && isSomebodyMissing()) {
            next = ConfigurationPlan.nextWithoutMissing(
                    current, goal.voters(), core.forgetfulPeers(), core::isCaughtUp);
        }
        if (next == null) {
            publish(current, current.isJoint() ? Step.LEAVING_JOINT : Step.CATCHING_UP, laggards());
            if (patience <= 0 && isSomebodyMissing()) {
                giveSlotBack();
            }
            return;
        }
        if (next.isJoint()
                && !Quorum.isQuorum(next, node -> !core.forgetfulPeers().contains(node))) {
            // The entry could not commit, and its new incarnations would void the old logs if their disks came back.
            publish(current, Step.CATCHING_UP, "a majority of " + current.voters() + " that has not lost its data");
            giveSlotBack();
            return;
        }
        if (next.isJoint() && !isMajorityThere(next.voters())) {
            publish(current, Step.CATCHING_UP, "a majority of " + next.voters() + " to be reachable and up to date");
            giveSlotBack();
            return;
        }
        boolean begins = !current.isJoint() && current.learners().isDisjointFrom(goal.voters());
        if (begins && !hasSlot) {
            hasSlot = assignments.slots().take();
            patience = LOOKS_TO_OPEN;
            if (!hasSlot) {
                publish(
                        current,
                        Step.CATCHING_UP,
                        "its turn: other partitions led by this broker are being reassigned");
                return;
            }
        }
        group.nameSuccessor(goal.preferred());
        propose(current, next);
    }

    private void propose(Configuration current, Configuration next) {
        ChangeResult result = group.proposeConfiguration(next);
        if (result instanceof ChangeResult.Accepted accepted) {
            String line = "{}: members become {} with entry {}";
            if (partition.equals(PartitionId.METADATA)) {
                LOG.info(line, name, describe(next), accepted.index());
            } else {
                logBursts.log(CHANGES, line, name, describe(next), accepted.index());
            }
        } else if (result instanceof ChangeResult.Refused refused) {
            publish(current, Step.COMMITTING, refused.reason());
        }
    }

    /**
     * Whether these voters can decide now. Were they given a say before, nobody could commit anything until they are there,
     * nor take that back.
     */
    private boolean isMajorityThere(NodeSet voters) {
        RaftCore core = group.core();
        int there = voters.contains(core.leaderId()) ? 1 : 0;
        for (int i = 0; i < voters.size(); i++) {
            there += core.isCaughtUp(voters.get(i)) ? 1 : 0;
        }
        return there > voters.size() / 2;
    }

    /**
     * Whether most of the voters to come have gone since they were given a say, and those before could decide without them. Nobody
     * could be elected until they are back, so the leader takes that say back while it leads still; the move goes on later.
     */
    private static boolean isStranded(RaftCore core, Configuration current) {
        NodeSet there = core.peersUp().with(core.leaderId()).minus(core.forgetfulPeers());
        return current.isJoint()
                && !Quorum.isQuorum(current, there::contains)
                && Quorum.isQuorum(ConfigurationPlan.back(current), there::contains);
    }

    /** Going back to the members before is possible also while those to come cannot be reached. */
    private boolean isRetreat(Configuration current) {
        return current.isJoint() && current.outgoing().equals(goal.voters());
    }

    private void giveSlotBack() {
        if (hasSlot) {
            hasSlot = false;
            assignments.slots().giveBack();
        }
    }

    /** Whether the change waits for a broker that may be gone for long: others need not wait for it too. */
    private boolean isSomebodyMissing() {
        return group.core().status().peers().stream()
                .anyMatch(peer -> goal.voters().contains(peer.node()) && !peer.voter() && !peer.up());
    }

    private static String describe(Configuration configuration) {
        return configuration.voters()
                + (configuration.isJoint() ? " jointly with " + configuration.outgoing() : "")
                + (configuration.learners().isEmpty() ? "" : ", learning " + configuration.learners());
    }

    /** What learners that are to vote lack. */
    private String laggards() {
        StringJoiner words = new StringJoiner("; ");
        for (PeerStatus peer : group.core().status().peers()) {
            if (!goal.voters().contains(peer.node()) || peer.voter() && !peer.forgetful()) {
                continue;
            }
            if (!peer.up()) {
                words.add("broker " + peer.node() + ", which cannot be reached");
            } else if (peer.forgetful()) {
                words.add("broker " + peer.node() + ", which has lost its data, to be readmitted");
            } else {
                words.add("broker " + peer.node() + ", which lacks " + peer.lag()
                        + (peer.lag() == 1 ? " entry" : " entries"));
            }
        }
        return words.toString();
    }

    private long lag() {
        long lag = 0;
        for (PeerStatus peer : group.core().status().peers()) {
            lag += !peer.voter() && goal.voters().contains(peer.node()) ? peer.lag() : 0;
        }
        return lag;
    }

    private void publish(Configuration current, Step step, String waitingFor) {
        membership = new Membership(current, goal.voters(), step, waitingFor, step == Step.CATCHING_UP ? lag() : 0);
    }

    /**
     * A leader that goes by old metadata could take in a replica that others have seen leave, and which deletes its data. So
     * it learns first what metadata says at least since it leads.
     */
    private void refresh() {
        if (asking) {
            return;
        }
        asking = true;
        int term = group.core().term();
        assignments
                .refreshed()
                .whenComplete((nothing, failure) -> loop.execute(() -> {
                    asking = false;
                    if (failure == null && leading && group.core().term() == term) {
                        fresh = true;
                        look();
                    }
                }));
    }

    /** Reports that the goal is reached, once it is sure that no other leader has gone on from there. */
    private void report() {
        if (asking) {
            return;
        }
        asking = true;
        Goal reached = goal;
        group.readIndex(new ReadIndexCallback() {
            @Override
            public void confirmed(long index) {
                assignments
                        .reached(partition, reached.id(), reached.voters())
                        .whenComplete((nothing, failure) -> loop.execute(() -> asking = false));
            }

            @Override
            public void failed() {
                asking = false;
            }
        });
    }

    /** Has the metadata record a forced recovery, so that old replicas learn of it while this one is down. */
    private void reportRecovery() {
        if (!leading
                || goal == null
                || reportingRecovery
                || partition.equals(PartitionId.METADATA)
                || !RecoveryTerms.isRecoveryBetween(
                        goal.recoveryTerm(), group.core().term())) {
            return;
        }
        reportingRecovery = true;
        Runnable retry = () -> {
            reportingRecovery = false;
            reportRecovery();
        };
        assignments
                .recovered(partition, group.core().term())
                .whenCompleteAsync((answer, failure) -> loop.schedule(retry, LOOK_MS), loop);
    }

    private void lookAgainLater() {
        if (!scheduled) {
            scheduled = true;
            loop.schedule(
                    () -> {
                        scheduled = false;
                        patience--;
                        look();
                    },
                    LOOK_MS);
        }
    }
}
