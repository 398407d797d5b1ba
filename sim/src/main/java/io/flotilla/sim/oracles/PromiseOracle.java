package io.flotilla.sim.oracles;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keep or abstain: a replica that reopens still has every entry and vote that it acknowledged, or it does not vote as if it had. The
 * promises come from the frames that the replica sent. So a loss shows at once, even if the other replicas would have hidden it.
 */
@NullMarked
final class PromiseOracle {

    private record Key(int broker, PartitionId partition) {}

    /** The acknowledgements that one broker has sent to the leader of one term. */
    private record Follower(int broker, PartitionId partition, int term) {}

    private record Acknowledgement(Replica sender, long index) {}

    record Entry(long index, int term) {
        static final Entry NONE = new Entry(0, 0);

        boolean isKeptBy(Replica replica) {
            PartitionLog log = replica.log();
            return index < log.firstIndex() || (index <= log.lastIndex() && log.termAt(index) == term);
        }
    }

    /** @param candidate {@link RaftCore#NO_NODE} if the replica only acknowledged the term */
    record Vote(int term, int candidate) {
        static final Vote NONE = new Vote(0, RaftCore.NO_NODE);

        boolean isKeptBy(Replica replica) {
            RaftCore core = core(replica);
            return core.term() > term
                    || (core.term() == term
                            && (candidate == RaftCore.NO_NODE || core.status().votedFor() == candidate));
        }
    }

    /** What a copy of a broker's volume must hold of one partition. */
    record Promised(Entry entry, Vote vote, long incarnation) {
        static final Promised NOTHING = new Promised(Entry.NONE, Vote.NONE, Configuration.FIRST_INCARNATION);
    }

    /** What one broker has promised for one partition. */
    private static final class Promises {
        /** The replica that opened last. Once closed, it keeps the state in which it ended. */
        Replica replica;

        Entry entry = Entry.NONE;
        Vote vote = Vote.NONE;
        long incarnation;

        /** What the replica lacked when it opened, until it takes part. */
        @Nullable
        String loss;

        Promises(Replica replica) {
            this.replica = replica;
        }

        /** A leader releases a running replica from a promise by truncating its log, or by readmitting it. */
        void dropReleased() {
            entry = hasLostEntry() ? Entry.NONE : entry;
            vote = hasLostVote() ? Vote.NONE : vote;
        }

        @Nullable
        String findLoss() {
            if (hasLostVote()) {
                return "its " + vote;
            }
            return hasLostEntry()
                    ? "the acknowledged " + entry + "; its log ended at "
                            + replica.log().lastIndex()
                    : null;
        }

        boolean hasLostEntry() {
            return !core(replica).isForgetful() && !core(replica).isIncomplete() && !entry.isKeptBy(replica);
        }

        boolean hasLostVote() {
            return !core(replica).isForgetful() && !vote.isKeptBy(replica);
        }
    }

    private final SimWorld world;
    private final Map<Key, Promises> promised = new HashMap<>();
    private final Map<Follower, Acknowledgement> acknowledgements = new HashMap<>();

    /** The promises on restored volumes, until their replicas open. */
    private final Map<Key, Promised> restored = new HashMap<>();

    PromiseOracle(SimWorld world) {
        this.world = world;
    }

    /** Compares a replica that has just opened with its predecessors' promises, and records its own from now on. */
    void opened(SimBroker machine, Replica replica) {
        machine.process().observeFrames(frame -> sent(machine, frame));
        Key key = new Key(machine.id(), replica.id());
        Promises promises = promised.computeIfAbsent(key, _ -> new Promises(replica));
        Promised onVolume = restored.remove(key);
        if (onVolume != null) {
            promises.entry = onVolume.entry();
            promises.vote = onVolume.vote();
            promises.incarnation = onVolume.incarnation();
        } else if (promises.loss == null) {
            promises.dropReleased();
        }
        promises.replica = replica;
        // A log that predates a readmission abstains once a candidate or a leader names the later incarnation.
        boolean isBound = incarnation(machine, replica) == promises.incarnation && !recoversAlone(machine, promises);
        promises.loss = isBound ? promises.findLoss() : null;
    }

    /** An only replica cannot abstain, so it starts a recovery's term. {@link Oracle} bounds what that may cost. */
    private static boolean recoversAlone(SimBroker machine, Promises promises) {
        RaftCore core = core(promises.replica);
        return core.configuration().allVoters().equals(NodeSet.of(machine.id()))
                && RecoveryTerms.isRecoveryBetween(promises.vote.term(), core.term());
    }

    /** Returns the promises that a broker's volume holds now. */
    Map<PartitionId, Promised> of(SimBroker machine) {
        Map<PartitionId, Promised> held = new HashMap<>();
        promised.forEach((key, promises) -> {
            if (key.broker() == machine.id() && promises.loss == null && !hasMovedAway(machine, key.partition())) {
                promises.dropReleased();
                held.put(key.partition(), new Promised(promises.entry, promises.vote, promises.incarnation));
            }
        });
        return held;
    }

    private static boolean hasMovedAway(SimBroker machine, PartitionId partition) {
        return machine.isReady() && machine.broker().replicas().get(partition) == null;
    }

    /** Releases a stopped broker from the promises that its restored volume lacks. */
    void restore(int broker, PartitionId partition, Promised onVolume) {
        restored.put(new Key(broker, partition), onVolume);
    }

    /** Returns the broker's replica that has told this leader that it has an index on disk, or null. */
    @Nullable
    Replica whoAcknowledged(int broker, Replica leader, long index) {
        Acknowledgement last = acknowledgements.get(
                new Follower(broker, leader.id(), core(leader).term()));
        return last != null && last.index() >= index ? last.sender() : null;
    }

    /** A replica must know of its loss before it first takes part. A peer's handshake may be what shows it. */
    private void takesPart(SimBroker machine, Promises promises) {
        Replica replica = promises.replica;
        if (promises.loss != null && !core(replica).isForgetful()) {
            world.fail(
                    replica.name() + " on " + machine.name() + " reopens as a full voter, but has lost "
                            + promises.loss,
                    null);
        }
        promises.loss = null;
    }

    /** A leader sends no acknowledgement, but counts its own disk toward each commit. */
    void committed(SimBroker machine, Replica leader, long index) {
        Promises promises = promised.get(new Key(machine.id(), leader.id()));
        if (promises != null && promises.replica == leader) {
            takesPart(machine, promises);
            acknowledge(machine, promises, Math.min(index, leader.log().durableIndex()));
        }
    }

    private void sent(SimBroker machine, ByteBuf frame) {
        if (PeerFrame.kind(frame) == PeerFrame.MESSAGES && machine.isRunning()) {
            GroupHost.forEachMessage(frame, (group, message, payload) -> {
                PartitionId id = new PartitionId(group.topicId(), group.partition());
                Promises promises = promised.get(new Key(machine.id(), id));
                if (promises != null && message instanceof AppendResponse response && counts(response)) {
                    acknowledgements.merge(
                            new Follower(machine.id(), id, message.term()),
                            new Acknowledgement(promises.replica, response.durableIndex()),
                            (last, next) -> next.index() > last.index() ? next : last);
                }
                // A message leaves at the end of the loop's turn, when a later term may have changed the log.
                if (promises != null
                        && promises.replica == machine.broker().replicas().get(id)
                        && message.term() == core(promises.replica).term()) {
                    takesPart(machine, promises);
                    sent(machine, promises, message);
                }
            });
        }
    }

    private static void sent(SimBroker machine, Promises promises, RaftMessage message) {
        if (message instanceof AppendResponse response && counts(response)) {
            acknowledge(machine, promises, response.durableIndex());
        } else if ((message instanceof VoteRequest request && !request.preVote())
                || (message instanceof VoteResponse vote && vote.granted() && !vote.preVote())) {
            promises.vote =
                    new Vote(message.term(), core(promises.replica).status().votedFor());
        }
    }

    private static boolean counts(AppendResponse response) {
        return response.success() && !response.forgetful();
    }

    private static void acknowledge(SimBroker machine, Promises promises, long index) {
        Replica replica = promises.replica;
        PartitionLog log = replica.log();
        boolean isLater = index > promises.entry.index() || promises.hasLostEntry();
        if (isLater && index >= log.firstIndex() && index <= log.lastIndex()) {
            promises.entry = new Entry(index, log.termAt(index));
        }
        if (core(replica).term() > promises.vote.term()) {
            promises.vote = new Vote(core(replica).term(), RaftCore.NO_NODE);
        }
        promises.incarnation = incarnation(machine, replica);
    }

    private static long incarnation(SimBroker machine, Replica replica) {
        return core(replica).configuration().incarnation(machine.id());
    }

    private static RaftCore core(Replica replica) {
        return replica.group().core();
    }
}
