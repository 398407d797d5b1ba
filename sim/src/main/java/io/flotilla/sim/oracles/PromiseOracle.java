package io.flotilla.sim.oracles;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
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

    private record Entry(long index, int term) {
        static final Entry NONE = new Entry(0, 0);

        boolean isKeptBy(Replica replica) {
            PartitionLog log = replica.log();
            return index < log.firstIndex() || (index <= log.lastIndex() && log.termAt(index) == term);
        }
    }

    /** @param candidate {@link RaftCore#NO_NODE} if the replica only acknowledged the term */
    private record Vote(int term, int candidate) {
        static final Vote NONE = new Vote(0, RaftCore.NO_NODE);

        boolean isKeptBy(Replica replica) {
            RaftCore core = core(replica);
            return core.term() > term
                    || (core.term() == term
                            && (candidate == RaftCore.NO_NODE || core.status().votedFor() == candidate));
        }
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

    PromiseOracle(SimWorld world) {
        this.world = world;
    }

    /** Compares a replica that has just opened with its predecessors' promises, and records its own from now on. */
    void opened(SimBroker machine, Replica replica) {
        machine.process().observeFrames(frame -> sent(machine, frame));
        Promises promises = promised.computeIfAbsent(new Key(machine.id(), replica.id()), key -> new Promises(replica));
        if (promises.loss == null) {
            promises.dropReleased();
        }
        promises.replica = replica;
        // A log that predates a readmission abstains once a candidate or a leader names the later incarnation.
        promises.loss = incarnation(machine, replica) == promises.incarnation ? promises.findLoss() : null;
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
        if (message instanceof AppendResponse response && response.success() && !response.forgetful()) {
            acknowledge(machine, promises, response.durableIndex());
        } else if ((message instanceof VoteRequest request && !request.preVote())
                || (message instanceof VoteResponse vote && vote.granted() && !vote.preVote())) {
            promises.vote =
                    new Vote(message.term(), core(promises.replica).status().votedFor());
        }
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
