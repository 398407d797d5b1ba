package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Window;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.raft.pacing.IntakeBudget.Priority;
import io.flotilla.raft.pacing.LinkThrottle;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a follower within its disk's {@link IntakeBudget}. It only delays acknowledgements and drops entries, as a network may. So it
 * cannot affect safety. Used on the group's loop, except for {@link #granted}.
 */
@NullMarked
final class FollowerPace implements IntakeBudget.Waiter {
    /** A group that holds and expects no more is {@link Priority#LIGHT}. */
    private static final int LIGHT_BYTES = 64 << 10;

    /** A probe that finds no more missing starts no catch-up: every election leaves some follower a little behind. */
    private static final int FEW_INDEXES = 8;

    /** A turn ends after so many ticks, because the leader may have nothing to send. Later entries count like any others. */
    private static final int TURN_TICKS = 10;

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupStorage storage;
    private final IntakeBudget budget;
    private final GroupHost host;

    /** The appends that are not durable yet. Their bytes are acquired from the budget. */
    private final Window held = Window.unlimited();

    /** The bytes dropped or made durable since the last acknowledgement: the next one invites about as many. */
    private long expectedBytes;

    /** What is left of this group's turn; reserved in the budget. */
    private long reservedBytes;

    private int turnTicks;

    /** By its last append, the leader has committed entries that it has yet to send here. */
    private boolean behind;

    /** By its last append, the leader cannot commit without this replica. */
    private boolean needed;

    /** An acknowledgement waits for a turn. */
    private boolean waiting;

    private long waitingSinceNanos;

    /** The next acknowledgement has had its turn. */
    private boolean hasTurn;

    FollowerPace(RaftGroup group, GroupStorage storage, GroupHost host) {
        this.group = group;
        this.core = group.core();
        this.storage = storage;
        this.budget = storage.intakeBudget();
        this.host = host;
    }

    /**
     * Returns the request if there is memory for its entries. Otherwise returns a probe for the last of them: the core rejects that,
     * and the leader sends no more entries until it gets an acknowledgement.
     */
    AppendRequest admit(AppendRequest request, int bytes) {
        needed = request.needed();
        long first = core.firstNewIndex(request);
        if (first == 0) {
            behind = request.commitIndex() - core.lastIndex() > (behind ? 0 : FEW_INDEXES);
            expectedBytes += bytes;
            return request;
        }
        boolean wasBehind = behind;
        behind = request.commitIndex() > request.lastIndex();
        Priority priority = priority(bytes);
        boolean catchingUp = priority == Priority.CATCH_UP;
        storage.setCatchingUp(catchingUp);
        boolean admitted = budget.tryAcquire(catchingUp && reservedBytes > 0 ? Priority.COMMIT : priority, bytes);
        unreserve(wasBehind && !behind ? reservedBytes : Math.min(reservedBytes, bytes));
        if (!admitted) {
            expectedBytes += bytes;
            EntryRef last = request.entries().getLast();
            return AppendRequest.probe(request.term(), last.lastIndex(), last.term(), request.commitIndex());
        }
        releaseAfter(first - 1);
        held.add(request.lastIndex(), bytes);
        return request;
    }

    /** Returns false for an acknowledgement that has to wait. The core makes a new one when the turn comes. */
    boolean maySend(AppendResponse response) {
        if (!response.success()) {
            return true;
        }
        Priority priority = priority(0);
        storage.setCatchingUp(priority == Priority.CATCH_UP);
        // A broker that returns is behind on all groups at once, while its memory is still free.
        if (!hasTurn && (behind || budget.mustWait(priority))) {
            waitingSinceNanos = waiting ? waitingSinceNanos : host.nanoTime();
            waiting = true;
            budget.await(this, priority, Math.max(expectedBytes, behind ? LinkThrottle.MAX_PAYLOAD_BYTES : 0));
            return false;
        }
        stopWaiting();
        expectedBytes = 0;
        return true;
    }

    private Priority priority(int arrivingBytes) {
        boolean internal = group.options().internal();
        if (behind) {
            return internal || needed || core.isNeededToCommit() ? Priority.COMMIT : Priority.CATCH_UP;
        }
        if (internal) {
            return Priority.INTERNAL;
        }
        return held.bytes() + expectedBytes + arrivingBytes <= LIGHT_BYTES ? Priority.LIGHT : Priority.COMMIT;
    }

    @Override
    public void granted(long bytes) {
        host.loop().execute(() -> {
            if (waiting) {
                reservedBytes += bytes;
                turnTicks = TURN_TICKS;
                hasTurn = true;
                group.input(core::acknowledge);
            } else {
                budget.unreserve(bytes);
            }
        });
    }

    /** The log is durable up to this index. */
    void durable(long index) {
        long before = held.bytes();
        held.freeTo(index);
        expectedBytes += before - held.bytes();
        release(before - held.bytes());
    }

    /** Entries after this index will not become durable: the log has dropped them, or never took them. */
    void releaseAfter(long index) {
        long before = held.bytes();
        held.dropAfter(index);
        release(before - held.bytes());
    }

    boolean needsTicks() {
        return reservedBytes > 0;
    }

    void tick() {
        if (reservedBytes > 0 && --turnTicks == 0) {
            unreserve(reservedBytes);
        }
    }

    /** This replica follows no leader any more. */
    void stopFollowing() {
        stopWaiting();
        unreserve(reservedBytes);
        expectedBytes = 0;
        behind = false;
        storage.setCatchingUp(false);
    }

    void close() {
        stopFollowing();
        releaseAfter(0);
    }

    private void stopWaiting() {
        hasTurn = false;
        if (waiting) {
            waiting = false;
            budget.endWait(this, host.nanoTime() - waitingSinceNanos);
        }
    }

    private void release(long bytes) {
        if (bytes > 0) {
            budget.release(bytes);
        }
    }

    private void unreserve(long bytes) {
        if (bytes > 0) {
            reservedBytes -= bytes;
            budget.unreserve(bytes);
        }
    }
}
