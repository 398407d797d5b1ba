package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.host.FollowerReport.Consumers;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a leader's followers serve consumers (KIP-392). A follower qualifies while it is in sync, keeps up with the commits
 * and is on a fit broker. The leader decides both where consumers go and when they come back, so no two replicas pass a consumer back
 * and forth. If even heartbeats are late, both ends of the link see that, and the follower needs no order.
 *
 * <p>The order to redirect consumers, or to serve them again, is the one-byte payload of a {@link CommitNotice} that bypasses the
 * entries. This affects only timing: every replica serves only committed records.
 * Used on the group's loop only.
 */
@NullMarked
final class ReadReplicas {
    /** A follower qualifies if it has synced all that was committed this long ago. */
    static final long MAX_LAG_NANOS = 1_000_000_000L;

    /** A follower loses its consumers after failing to qualify for this long. A new term's followers need a moment to prove themselves. */
    static final long LEAVE_NANOS = 1_000_000_000L;

    /** It gets them back after qualifying for this long, so that they do not flap. */
    static final long RETURN_NANOS = 10_000_000_000L;

    private static final class Follower {
        final int node;
        boolean redirects;

        /** Its health contradicts {@link #redirects}, and has done so since {@link #changingSinceNanos}. */
        boolean changing;

        long changingSinceNanos;

        Follower(int node) {
            this.node = node;
        }
    }

    private final RaftGroup group;
    private final RaftCore core;
    private final Outbox outbox;
    private final GroupHost host;

    /** The followers that serve or redirect consumers. Empty unless this replica leads. */
    private final List<Follower> followers = new ArrayList<>(0);

    ReadReplicas(RaftGroup group, Outbox outbox, GroupHost host) {
        this.group = group;
        this.core = group.core();
        this.outbox = outbox;
        this.host = host;
    }

    /** See {@link RaftGroup#chooseReadReplica}. */
    int choose(NodeSet candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            // Partitions start at different candidates, which spreads the consumers over a rack's brokers.
            int node = candidates.get((group.id().partition() + i) % candidates.size());
            if (qualifies(node) && !track(node).redirects) {
                return node;
            }
        }
        return RaftCore.NO_NODE;
    }

    /** Whether consumers may be waiting on this follower for each entry and commit. */
    boolean serves(int node) {
        Follower follower = find(node);
        return follower != null && !follower.redirects;
    }

    /** Takes the report of a follower's acknowledgement. */
    void reported(int node, Consumers consumers) {
        Follower follower = consumers == Consumers.NONE ? find(node) : track(node);
        if (follower == null) {
            return;
        }
        if (follower.redirects != (consumers == Consumers.REDIRECTED)) {
            sendOrder(follower);
        } else if (consumers == Consumers.NONE && !follower.changing) {
            followers.remove(follower);
        }
    }

    /** Re-evaluates the followers that have consumers. Returns whether it needs ticks, because a change is under way. */
    boolean update() {
        boolean changing = false;
        for (int i = 0; i < followers.size(); i++) {
            changing |= update(followers.get(i));
        }
        return changing;
    }

    private boolean update(Follower follower) {
        if (qualifies(follower.node) != follower.redirects) {
            follower.changing = false;
            return false;
        }
        if (!follower.changing) {
            follower.changing = true;
            follower.changingSinceNanos = host.nanoTime();
        }
        if (host.nanoTime() - follower.changingSinceNanos >= delayNanos(follower)) {
            follower.changing = false;
            follower.redirects = !follower.redirects;
            sendOrder(follower);
        }
        return follower.changing;
    }

    /** A follower that was unreachable has sent its consumers away already. On a congested link, it is soon reachable again. */
    private long delayNanos(Follower follower) {
        if (follower.redirects) {
            return RETURN_NANOS;
        }
        return core.peersUp().contains(follower.node) ? LEAVE_NANOS : 0;
    }

    boolean isEmpty() {
        return followers.isEmpty();
    }

    /** The role or the term has changed. Followers report to each new leader. */
    void reset() {
        followers.clear();
    }

    private boolean qualifies(int node) {
        return core.lagNanos(node) <= MAX_LAG_NANOS && !host.unfit().contains(node) && !host.isCongested(node);
    }

    private void sendOrder(Follower follower) {
        if (core.peersUp().contains(follower.node)) {
            long commit = core.commitIndex();
            ByteBuf order = Unpooled.copyBoolean(follower.redirects);
            outbox.sendAhead(
                    follower.node, group.id(), new CommitNotice(core.term(), commit, core.termAt(commit)), order);
        }
    }

    /** Whether a commit notice's payload is an order. That of {@link FullFollowers} is longer. */
    static boolean isOrder(ByteBuf payload) {
        return payload.readableBytes() == 1;
    }

    static boolean ordersRedirect(ByteBuf order) {
        return order.getBoolean(order.readerIndex());
    }

    private Follower track(int node) {
        Follower follower = find(node);
        if (follower == null) {
            follower = new Follower(node);
            followers.add(follower);
        }
        return follower;
    }

    private @Nullable Follower find(int node) {
        for (int i = 0; i < followers.size(); i++) {
            if (followers.get(i).node == node) {
                return followers.get(i);
            }
        }
        return null;
    }
}
