package io.flotilla.raft.host;

import io.flotilla.raft.core.PeerStatus;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Replicate;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps records out of the reserve of followers' disks. A follower that is short of space says so with each {@link AppendResponse}, and
 * its leader withholds records unless the group cannot commit without that follower. This only delays entries, so it cannot affect
 * safety. Internal groups are exempt: the reserve is for them.
 *
 * <p>The entry that moves the log start may queue behind withheld records. So the leader also sends the committed log start with a
 * periodic {@link CommitNotice}. Both facts travel as payloads. Used on the group's loop only.
 */
@NullMarked
@SuppressWarnings("EnumOrdinal") // DiskSpace promises its order.
final class FullFollowers {
    private static final int NOTICE_TICKS = 25;
    private static final int NOTICE_BYTES = 1 + Long.BYTES;

    private static final class Follower {
        DiskSpace space = DiskSpace.SHORT;

        /** The request that the core still waits to have sent. */
        @Nullable
        Replicate withheld;
    }

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupStorage storage;
    private final GroupListener listener;
    private final Outbox outbox;

    /** The followers that are short of space. Empty unless this replica leads. */
    private final Map<Integer, Follower> followers = new TreeMap<>();

    private NodeSet nodes = NodeSet.EMPTY;

    /** The group commits only with a full follower. */
    private boolean needsFull;

    /** The group commits only with a full follower that lacks committed entries. */
    private boolean needsLagging;

    private int ticks;

    FullFollowers(RaftGroup group, GroupStorage storage, GroupListener listener, Outbox outbox) {
        this.group = group;
        this.core = group.core();
        this.storage = storage;
        this.listener = listener;
        this.outbox = outbox;
    }

    NodeSet nodes() {
        return nodes;
    }

    boolean areNeeded() {
        return needsFull;
    }

    /** What this follower reports to its leader. */
    DiskSpace ownSpace() {
        return group.options().internal() ? DiskSpace.ENOUGH : storage.diskSpace();
    }

    /** Reads the payload of this term's commit notice. */
    void noticed(ByteBuf payload) {
        if (payload.readableBytes() >= NOTICE_BYTES) {
            if (FollowerReport.spaceIn(payload) != storage.diskSpace()) {
                core.acknowledge();
            }
            listener.logStartCommitted(payload.getLong(payload.readerIndex() + 1));
        }
    }

    /** Takes the report of a follower's acknowledgement. */
    void reported(int node, DiskSpace space) {
        if (space != DiskSpace.ENOUGH) {
            followers.computeIfAbsent(node, absent -> new Follower()).space = space;
            recount();
        } else if (nodes.contains(node)) {
            Follower recovered = followers.remove(node);
            if (recovered != null && recovered.withheld != null) {
                core.sendFailed(node);
            }
            recount();
        }
    }

    /** Whether the leader must not send these entries. If so, the core asks again once that may have changed. */
    boolean withholds(Replicate intent, ByteBuf entries) {
        Follower follower = nodes.isEmpty() ? null : followers.get(intent.peer());
        if (follower == null
                || mayUseReserve(follower, intent)
                || storage.parse(intent.nextIndex(), entries).stream()
                        .noneMatch(entry -> entry.kind() == EntryKind.RECORDS)) {
            return false;
        }
        follower.withheld = intent;
        return true;
    }

    /** The uncommitted records are few, because the leader takes no more while it needs a full follower. A backlog has no such bound. */
    private boolean mayUseReserve(Follower follower, Replicate intent) {
        boolean lags = intent.nextIndex() <= intent.commitIndex();
        return core.configuration().isVoter(intent.peer())
                && (lags ? needsLagging && follower.space == DiskSpace.SHORT : needsFull);
    }

    void tick() {
        if (nodes.isEmpty()) {
            return;
        }
        if (++ticks % NOTICE_TICKS == 0) {
            recount();
            followers.forEach(this::sendNotice);
        }
        followers.forEach((node, follower) -> {
            Replicate intent = follower.withheld;
            if (intent != null && (mayUseReserve(follower, intent) || isOutdated(intent))) {
                follower.withheld = null;
                if (core.isCurrent(intent)) {
                    core.sendFailed(node);
                }
            }
        });
    }

    private boolean isOutdated(Replicate intent) {
        // By such a request, the core would go on counting the follower as caught up.
        boolean overtaken = intent.commitIndex() < intent.nextIndex() && intent.nextIndex() <= core.commitIndex();
        boolean needsSnapshot = core.termAt(intent.prevIndex()) != intent.prevTerm();
        return overtaken || needsSnapshot || !core.isCurrent(intent);
    }

    private void sendNotice(int node, Follower follower) {
        // Only a current request proves that the follower's log has this leader's history.
        Replicate intent = follower.withheld;
        long logStart = intent != null && core.isCurrent(intent) ? storage.committedLogStart() : 0;
        ByteBuf payload = Unpooled.buffer(NOTICE_BYTES)
                .writeByte(follower.space.ordinal())
                .writeLong(logStart);
        long commit = core.commitIndex();
        outbox.add(node, group.id(), new CommitNotice(core.term(), commit, core.termAt(commit)), payload);
    }

    private void recount() {
        NodeSet withSpace = NodeSet.of(core.leaderId());
        NodeSet upToDate = NodeSet.EMPTY;
        nodes = NodeSet.EMPTY;
        for (PeerStatus peer : core.status().peers()) {
            boolean counts = peer.up() && !peer.forgetful();
            if (peer.up() && followers.containsKey(peer.node())) {
                nodes = nodes.with(peer.node());
                upToDate = counts && peer.nextIndex() > core.commitIndex() ? upToDate.with(peer.node()) : upToDate;
            } else if (counts) {
                withSpace = withSpace.with(peer.node());
            }
        }
        followers.keySet().removeIf(node -> !nodes.contains(node));
        needsFull = !nodes.isEmpty() && !Quorum.isQuorum(core.configuration(), withSpace::contains);
        needsLagging = needsFull && !Quorum.isQuorum(core.configuration(), withSpace.union(upToDate)::contains);
    }

    /** The role or the term has changed. Followers report to each new leader. */
    void reset() {
        followers.clear();
        nodes = NodeSet.EMPTY;
        needsFull = false;
        needsLagging = false;
    }
}
