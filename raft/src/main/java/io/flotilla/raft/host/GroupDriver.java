package io.flotilla.raft.host;

import io.flotilla.raft.core.Envelope;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.core.LogChecks;
import io.flotilla.raft.core.LogMark;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Ready;
import io.flotilla.raft.core.Replicate;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.core.SendSnapshot;
import io.flotilla.raft.core.SoftState;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.ReadIndexRequest;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Verdict;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Connects a group's core to its storage, its peers and its listener: steps each input, and carries out each {@link Ready} in the order
 * that it demands. Used on the group's loop only.
 */
@NullMarked
final class GroupDriver {
    /** A group counts as in use for so long after it committed records. */
    private static final long IN_USE_NANOS = 60_000_000_000L;

    private final RaftGroup group;
    private final RaftCore core;
    private final LogChecks checks;
    private final GroupStorage storage;
    private final GroupListener listener;
    private final Outbox outbox;
    private final GroupHost host;

    private final EntryBytes entries;
    private final DeferredSync sync;
    private final CommitTimer.Watch commitWatch;
    private final FollowerPace pace;
    private final FollowerThrottle throttle;
    private final FullFollowers full;
    private final ReadReplicas readReplicas;
    private final LocalConsumers consumers;
    private final FollowerFeed feed;
    private final SnapshotFeed snapshots;
    private final SnapshotIntake intake;
    private final Succession succession;
    private final ElectionWitness witness;

    private final PendingReads reads = new PendingReads();
    private NodeSet announcedTo = NodeSet.EMPTY;

    /** The payload of the message being stepped, which may be a part of a snapshot; else null. */
    private @Nullable ByteBuf receivedPayload;

    private @Nullable LogMark lastMark;
    private Role role = Role.FOLLOWER;
    private NodeSet inSync = NodeSet.EMPTY;
    private long copiedIndex;

    /** The term of the last commit. A term's first commit is its opening entry, which says nothing about use. */
    private int committedTerm;

    private boolean wasUsed;
    private long usedNanos;
    private boolean incomplete;
    private boolean awaitsDisk = true;
    private boolean working;
    private boolean closed;

    GroupDriver(
            RaftGroup group,
            GroupStorage storage,
            GroupListener listener,
            Outbox outbox,
            GroupHost host,
            Succession succession,
            ElectionWitness witness) {
        this.group = group;
        this.core = group.core();
        this.checks = core.checks();
        this.incomplete = core.isIncomplete();
        this.storage = storage;
        this.listener = listener;
        this.outbox = outbox;
        this.host = host;
        this.succession = succession;
        this.witness = witness;
        this.pace = new FollowerPace(group, storage, host);
        this.throttle = new FollowerThrottle(group, host);
        this.entries = new EntryBytes(storage);
        this.sync = new DeferredSync(group, storage, host.deferred());
        this.commitWatch = host.commitTimer().watch(() -> input(core::hurryCommit));
        this.full = new FullFollowers(group, storage, listener, outbox);
        this.readReplicas = new ReadReplicas(group, outbox, host);
        this.consumers = new LocalConsumers(group, listener, host);
        this.feed = new FollowerFeed(group, storage, outbox, host, full, readReplicas);
        this.snapshots = new SnapshotFeed(group, storage, outbox, host.linkThrottle());
        this.intake = new SnapshotIntake(group, storage, listener, new IncomingSnapshot(host.allocator()));
    }

    FullFollowers fullFollowers() {
        return full;
    }

    ReadReplicas readReplicas() {
        return readReplicas;
    }

    LocalConsumers consumers() {
        return consumers;
    }

    boolean isClosed() {
        return closed;
    }

    /** True while a {@link Ready} is being carried out. */
    boolean isWorking() {
        return working;
    }

    /** True if the group committed records lately, so that clients are likely to wait for it. */
    boolean isInUse() {
        return wasUsed && host.nanoTime() - usedNanos < IN_USE_NANOS;
    }

    /** The core has accepted a proposal; ownership of its bytes passes. */
    void proposed(ByteBuf bytes) {
        feed.proposed(bytes.readableBytes());
        entries.propose(bytes);
        // Fewer voters have none to spare.
        if (core.configuration().voters().size() > 2) {
            commitWatch.start(core.lastIndex());
        }
        input(() -> {});
    }

    void readIndex(ReadIndexCallback callback) {
        long readId = reads.add(callback);
        input(() -> core.readIndex(readId));
    }

    void appended(long index) {
        pace.durable(index);
        LogMark mark = lastMark;
        if (mark != null) {
            sync.durable(index, () -> core.appended(new LogMark(Math.min(index, mark.index()), mark.generation())));
        }
    }

    void tick() {
        sync.tick();
        pace.tick();
        full.tick();
    }

    void peerDown(int node) {
        snapshots.peerDown(node);
        input(() -> core.nodeDown(node));
    }

    /** Takes a message; the payload stays the caller's. */
    void receive(int from, RaftMessage message, ByteBuf payload) {
        try {
            RaftMessage step = message instanceof AppendRequest append ? entries.open(append, payload) : message;
            receivedPayload = payload;
            witness.receiving(from, message, payload);
            if (step instanceof VoteRequest request) {
                succession.askedForVote(request);
            }
            input(() -> {
                if (checks.refuses(step.term()) || !follows(checks.checkMessage(from, step, storage))) {
                    return;
                }
                if (step instanceof AppendRequest request) {
                    append(from, request, payload.readableBytes());
                } else {
                    readReport(from, step, payload);
                    core.step(from, step);
                    if (step instanceof ReadIndexRequest) {
                        feed.sendNowTo(from); // Its read waits for all committed entries.
                    }
                }
            });
        } catch (IllegalArgumentException e) {
            // The fault is the sender's or the wire's, not this replica's. The leader sends again what got no answer.
            listener.refused(from, e.getMessage());
        } finally {
            receivedPayload = null;
            entries.close();
        }
    }

    /** Reads what a message's payload says of disks and consumers. Call before the core steps the message. */
    private void readReport(int from, RaftMessage message, ByteBuf payload) {
        if (message.term() != core.term()) {
            return;
        }
        if (message instanceof AppendResponse && core.role() == Role.LEADER) {
            full.reported(from, FollowerReport.spaceIn(payload));
            readReplicas.reported(from, FollowerReport.consumersIn(payload));
        } else if (message instanceof CommitNotice) {
            full.noticed(payload);
            consumers.noticed(payload);
        }
    }

    /** Passes a verdict on to the listener. Returns true if there is none. */
    private boolean follows(@Nullable Verdict verdict) {
        if (verdict != null) {
            listener.cannotFollow(verdict);
        }
        return verdict == null;
    }

    private void append(int from, AppendRequest received, int bytes) {
        throttle.received(received, bytes);
        AppendRequest request = pace.admit(received, bytes);
        if (follows(checks.checkEntries(request, storage))) {
            sync.received(request, bytes);
            core.step(from, request);
        }
        pace.releaseAfter(core.lastIndex());
    }

    void close() {
        closed = true;
        commitWatch.stop();
        pace.close();
        full.reset();
        entries.dropProposed();
        snapshots.stop();
        intake.drop();
        reads.failAll();
    }

    /** Has the core take an input, and carries out what comes of it. */
    void input(Runnable action) {
        if (closed) {
            return;
        }
        try {
            core.time(host.nanoTime());
            action.run();
            work();
        } catch (RuntimeException | Error e) {
            // The core believes that all it asked for was done.
            group.fail(e);
        }
    }

    /** Carries out what the core asks until it asks nothing more. Inputs made meanwhile are picked up by the same loop. */
    private void work() {
        if (working || closed) {
            return;
        }
        working = true;
        try {
            do {
                while (!closed && core.hasReady()) {
                    carryOut(core.ready());
                }
            } while (!closed && feed.sendUrgent());
        } finally {
            working = false;
        }
        if (incomplete && !closed && !core.isIncomplete()) {
            incomplete = false;
            storage.complete();
        }
        reportReplication();
        // The answer that a commit still needs will wake the loop anyway.
        setAwaitsDisk(closed || !(role == Role.LEADER ? core.awaitsFollowers() : sync.mayHearLate()));
        if (!closed
                && (readReplicas.update()
                        || core.needsTicks()
                        || sync.needsTicks()
                        || pace.needsTicks()
                        || !full.nodes().isEmpty())) {
            host.needsTicks(group);
        }
    }

    private void setAwaitsDisk(boolean awaits) {
        if (awaitsDisk != awaits) {
            awaitsDisk = awaits;
            storage.setDurabilityAwaited(awaits);
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal set of a new term is news too.
    void reportReplication() {
        if (!closed && inSync != core.inSyncReplicas()) {
            inSync = core.inSyncReplicas();
            listener.inSyncChanged(inSync);
        }
        if (!closed && role == Role.LEADER && copiedIndex != core.copiedIndex()) {
            copiedIndex = core.copiedIndex();
            listener.copied(copiedIndex);
        }
    }

    private void send(int to, RaftMessage message) {
        if (!(message instanceof AppendResponse response)) {
            outbox.add(to, group.id(), message, witness.payloadOf(message));
        } else if (throttle.maySend(response) && pace.maySend(response)) {
            outbox.add(to, group.id(), throttle.send(response), FollowerReport.of(full.ownSpace(), consumers.state()));
        }
    }

    private void carryOut(Ready ready) {
        if (ready.softState() != null) {
            witness.roleChanged(ready.softState());
        }
        for (Envelope envelope : ready.messages()) {
            if (!sync.defers(envelope.to(), envelope.message())) {
                send(envelope.to(), envelope.message());
            }
        }
        HardState state = ready.hardState();
        if (state != null) {
            storage.persist(state, () -> input(() -> core.hardStatePersisted(state)));
        }
        lastMark = ready.mark();
        if (ready.truncateFrom() > 0) {
            storage.truncateFrom(ready.truncateFrom());
        }
        entries.append(ready.entries());
        if (ready.part() != null) {
            ByteBuf part = Objects.requireNonNull(receivedPayload);
            throttle.receivedSnapshotPart(part.readableBytes());
            intake.take(ready.part(), part);
        }
        if (ready.install() != null) {
            pace.releaseAfter(0);
            intake.install(ready.install());
        }
        if (ready.softState() != null) {
            changeRole(ready.softState());
        }
        if (ready.commitIndex() > 0) {
            committed(ready.commitIndex());
        }
        if (ready.members() != null) {
            announce();
            listener.membersChanged(ready.members());
        }
        reads.end(ready.reads());
        for (Replicate intent : ready.replications()) {
            feed.replicate(intent);
        }
        for (SendSnapshot intent : ready.snapshots()) {
            snapshots.send(intent);
        }
    }

    /** Tells members that have not been told yet that this group is open here. */
    void announce() {
        NodeSet members = core.configuration().members().without(host.nodeId());
        host.announceOpen(group, members.minus(announcedTo));
        announcedTo = members;
    }

    private void changeRole(SoftState state) {
        boolean stands = isCandidate(state.role());
        if (stands || isCandidate(role)) {
            host.stands(group, stands);
        }
        role = state.role();
        if (role != Role.FOLLOWER || state.leaderId() == RaftCore.NO_NODE) {
            pace.stopFollowing();
        }
        commitWatch.stop();
        full.reset();
        readReplicas.reset();
        consumers.roleChanged(state.term());
        succession.roleChanged();
        snapshots.stop();
        listener.roleChanged(state.role(), state.leaderId(), state.term());
        if (role != Role.LEADER && state.leaderId() != RaftCore.NO_NODE) {
            follows(checks.checkLog(storage));
        }
    }

    private static boolean isCandidate(Role role) {
        return role == Role.CANDIDATE || role == Role.PRE_CANDIDATE;
    }

    /** True if this replica has no leader and does not stand for election yet. */
    boolean waitsForLeader() {
        return role == Role.FOLLOWER && core.leaderId() == RaftCore.NO_NODE;
    }

    private void committed(long commitIndex) {
        if (committedTerm == core.term()) {
            wasUsed = true;
            usedNanos = host.nanoTime();
        }
        committedTerm = core.term();
        commitWatch.committed(commitIndex, core.lastIndex());
        intake.reached(commitIndex);
        consumers.committed();
        listener.committed(commitIndex);
        if (role == Role.LEADER) {
            feed.committed();
        }
    }
}
