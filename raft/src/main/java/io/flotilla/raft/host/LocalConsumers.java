package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.host.FollowerReport.Consumers;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/**
 * The follower's side of {@link ReadReplicas}: whether consumers fetch here, and whether the leader wants them back. Every
 * acknowledgement reports that, so a lost message needs no retry of its own. Used on the group's loop only.
 */
@NullMarked
final class LocalConsumers {
    /** The consumers count as gone once commits have found none for this long. An idle partition keeps them, at no cost. */
    static final long GONE_NANOS = 5_000_000_000L;

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupListener listener;
    private final GroupHost host;

    /** {@code NONE} unless this replica has followed the leader of {@link #term}. */
    private Consumers state = Consumers.NONE;

    private int term;

    /** What the listener last heard. */
    private boolean redirects;

    /** A commit has come since the last fetch, the first of them at {@link #unreadSinceNanos}. */
    private boolean unread;

    private long unreadSinceNanos;

    LocalConsumers(RaftGroup group, GroupListener listener, GroupHost host) {
        this.group = group;
        this.core = group.core();
        this.listener = listener;
        this.host = host;
    }

    Consumers state() {
        return state;
    }

    /** A consumer reads here, or waits for a commit. */
    void fetched() {
        unread = false;
        if (state == Consumers.NONE && core.role() == Role.FOLLOWER && core.leaderId() != RaftCore.NO_NODE) {
            setState(Consumers.SERVED);
            group.input(core::acknowledge);
        }
    }

    void committed() {
        if (state != Consumers.SERVED) {
            return;
        }
        long now = host.nanoTime();
        if (!unread) {
            unread = true;
            unreadSinceNanos = now;
        } else if (now - unreadSinceNanos >= GONE_NANOS) {
            setState(Consumers.NONE);
        }
    }

    /** Reads the payload of this term's commit notice. */
    void noticed(ByteBuf payload) {
        if (ReadReplicas.isOrder(payload) && core.leaderId() != RaftCore.NO_NODE) {
            setState(ReadReplicas.ordersRedirect(payload) ? Consumers.REDIRECTED : Consumers.SERVED);
        }
    }

    /** An order lasts for the term, also while a congested link hides the leader now and then. */
    void roleChanged(int newTerm) {
        if (newTerm != term) {
            term = newTerm;
            setState(Consumers.NONE);
        }
        publish();
    }

    private void setState(Consumers next) {
        state = next;
        unread = false;
        publish();
    }

    /** On a congested link the order would come too late, so the follower does not wait for it. */
    void publish() {
        boolean now = state == Consumers.REDIRECTED || (state == Consumers.SERVED && host.isCongested(core.leaderId()));
        if (now != redirects) {
            redirects = now;
            listener.redirectsConsumers(now);
        }
    }
}
