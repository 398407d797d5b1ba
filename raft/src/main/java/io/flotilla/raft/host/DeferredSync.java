package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.RaftMessage;
import org.jspecify.annotations.NullMarked;

/**
 * A follower's entries that the leader does not await. They share another group's sync, or get their own after a whole tick. If they are
 * committed already, a shared sync does not wake the loop, and its acknowledgement shares a frame too. This only delays
 * acknowledgements, so it cannot affect safety. Used on the group's loop only.
 */
@NullMarked
final class DeferredSync implements DeferredSends.Sender {
    /** A larger append may have filled the leader's window. */
    private static final int SMALL_BYTES = 64 << 10;

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupStorage storage;
    private final DeferredSends sends;

    /** Entries are not durable, and no sync has been requested for them. */
    private boolean pending;

    /** The first of them came before the last tick. Implies {@link #pending}. */
    private boolean due;

    /** The last append was small, and ended at the leader's commit index. Implies {@link #pending}. */
    private boolean committed;

    /** The core is hearing that such entries are durable. */
    private boolean deferring;

    private boolean acknowledgementQueued;

    DeferredSync(RaftGroup group, GroupStorage storage, DeferredSends sends) {
        this.group = group;
        this.core = group.core();
        this.storage = storage;
        this.sends = sends;
    }

    void received(AppendRequest request, int bytes) {
        if (request.entries().isEmpty()) {
            syncNow(); // A probe: the leader waits for an answer.
        } else {
            pending |= !request.awaited();
            committed = !request.awaited() && bytes <= SMALL_BYTES && request.commitIndex() == request.lastIndex();
        }
    }

    /** Runs the input that tells the core that the log is durable up to this index. */
    void durable(long index, Runnable input) {
        deferring = committed;
        if (index >= core.lastIndex()) {
            reset();
        }
        group.input(input);
        deferring = false;
    }

    /** Returns true for an acknowledgement that can wait. The core makes a new one later. */
    boolean defers(int to, RaftMessage message) {
        if (!deferring || !(message instanceof AppendResponse response) || !response.success()) {
            return false;
        }
        if (!acknowledgementQueued) {
            acknowledgementQueued = true;
            sends.add(to, this);
        }
        return true;
    }

    @Override
    public void sendDeferred() {
        acknowledgementQueued = false;
        group.input(core::acknowledge);
    }

    /** Whether the loop may sleep through the next sync. A tick then wakes it. */
    boolean mayHearLate() {
        return committed;
    }

    boolean needsTicks() {
        return pending;
    }

    void tick() {
        if (due) {
            syncNow();
        }
        due = pending;
    }

    private void syncNow() {
        if (pending) {
            reset();
            storage.flush();
        }
    }

    private void reset() {
        pending = false;
        due = false;
        committed = false;
    }
}
