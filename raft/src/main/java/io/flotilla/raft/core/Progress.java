package io.flotilla.raft.core;

/**
 * What the leader knows of one follower's log, and how it sends to it. It lasts for one term at most. Each step that changes an index, the
 * state or the intent asserts {@link #isConsistent}, which holds whatever the follower answers.
 */
final class Progress {
    final int node;

    /**
     * Requests sent and not yet acknowledged as durable. Kept over a probe: its answer says which of them arrived. All end after
     * {@link #matchIndex}, and while streaming, before {@link #nextIndex}. Empty during a snapshot.
     */
    final SendWindow window;

    final Lag lag = new Lag();
    final ResponseTime responseTime = new ResponseTime();

    private ReplicationState state = ReplicationState.PROBE;
    private boolean up;

    /**
     * Up to here the follower holds the leader's entries durably, so commits count it; 0 if unknown. It falls only when the follower turns
     * out to have lost entries or its memory. {@code 0 <= matchIndex < nextIndex}.
     */
    private long matchIndex;

    /**
     * The first index to send. While probing it is a guess, and the probe asks about the index before it. While streaming, all entries
     * before it are with the follower or were sent. At most the leader's last index + 1, which {@link Replication} asserts. It may lie
     * before the log's start; the follower then needs a snapshot.
     */
    private long nextIndex;

    /** What the host is working on: null while probing, a {@link Replicate} or null while streaming, else a {@link SendSnapshot}. */
    private Object intent;

    private int idleTicks;
    /** It was asked what it has, and has not answered since. */
    private boolean silent;

    private boolean voter;
    private boolean forgetful;

    /** The one in which a forgetful follower wants to be readmitted. */
    private long incarnation;

    private boolean wasCaughtUp;

    /** Whether something waits for what this follower makes durable: a commit, or, of a learner, its promotion. */
    private boolean awaited = true;

    /** See {@link NeededFollowers}. */
    private boolean needed;

    Progress(int node, boolean voter, long nextIndex, boolean up, RaftOptions options) {
        this.node = node;
        this.voter = voter;
        this.nextIndex = nextIndex;
        this.up = up;
        this.window = new SendWindow(options.maxInflightAppends(), options.maxInflightBytes());
        assert isConsistent() : this;
    }

    ReplicationState state() {
        return state;
    }

    boolean isUp() {
        return up;
    }

    void setUp(boolean isUp) {
        up = isUp;
        responseTime.cancel();
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    boolean isVoter() {
        return voter;
    }

    void setVoter(boolean isVoter) {
        voter = isVoter;
    }

    boolean isForgetful() {
        return forgetful;
    }

    long incarnation() {
        return incarnation;
    }

    /**
     * The follower lost its memory, perhaps once more, or got it back: nothing it said before counts for what it says now. Returns
     * whether that is news.
     */
    boolean setForgetful(boolean isForgetful, long newIncarnation) {
        if (forgetful == isForgetful && incarnation == newIncarnation) {
            return false;
        }
        forgetful = isForgetful;
        incarnation = newIncarnation;
        matchIndex = 0;
        assert isConsistent() : this;
        return true;
    }

    /** True if the follower could lead soon: all that is committed is with it or on its way. */
    boolean isCaughtUp(long commitIndex) {
        return up
                && !forgetful
                && !silent
                && state == ReplicationState.REPLICATE
                && (nextIndex > commitIndex || isAboutToGetAll());
    }

    /** The follower had all that was committed when the host was last asked to send it more; that may be postponed a little. */
    private boolean isAboutToGetAll() {
        return intent instanceof Replicate next && next.nextIndex() > next.commitIndex();
    }

    /** Returns true once whenever a learner has caught up. */
    boolean hasJustCaughtUp(boolean isCaughtUpLearner) {
        boolean before = wasCaughtUp;
        wasCaughtUp = isCaughtUpLearner;
        return wasCaughtUp && !before;
    }

    boolean isAwaited() {
        return awaited;
    }

    void setAwaited(boolean isAwaited) {
        awaited = isAwaited;
    }

    boolean isNeeded() {
        return needed;
    }

    void setNeeded(boolean isNeeded) {
        needed = isNeeded;
    }

    Object intent() {
        return intent;
    }

    void setIntent(Object newIntent) {
        intent = newIntent;
        idleTicks = 0;
        assert isConsistent() : this;
    }

    /** True if entries may be requested from the host: streaming, nothing requested yet, room in the window. */
    boolean canStream() {
        return up && state == ReplicationState.REPLICATE && intent == null && !window.isFull();
    }

    /**
     * True if something was sent, or is to be, whose answer may never come. Entries that the host is still to send are not among
     * that: it may make them wait for their turn, which asking again would lose.
     */
    boolean isWaiting() {
        boolean awaitsReadmission = forgetful && intent == null;
        return up && (state != ReplicationState.REPLICATE || matchIndex + 1 < nextIndex || awaitsReadmission);
    }

    int countIdleTick() {
        return ++idleTicks;
    }

    void asked() {
        idleTicks = 0;
        silent = true;
    }

    void setIdleTicks(int ticks) {
        idleTicks = ticks;
    }

    /**
     * Something may have been lost: asks again where the logs agree. Streaming starts over from what is known to match; a
     * question without an answer is repeated, since an earlier position could only mean to send more than is needed.
     */
    void probeAgain() {
        probeFrom(state == ReplicationState.REPLICATE ? matchIndex + 1 : nextIndex);
    }

    private void probeFrom(long index) {
        state = ReplicationState.PROBE;
        nextIndex = index;
        setIntent(null);
    }

    void awaitSnapshot(SendSnapshot request) {
        state = ReplicationState.SNAPSHOT;
        window.clear();
        setIntent(request);
    }

    /** The host sent entries up to {@code lastIndex}: assume they arrive (pipelining, thesis 10.2.2). */
    void sent(long lastIndex, int bytes, long nowNanos) {
        assert intent instanceof Replicate : "sent up to " + lastIndex + " without a request: " + this;
        nextIndex = Math.max(nextIndex, lastIndex + 1);
        if (lastIndex > matchIndex) {
            window.sent(lastIndex, bytes, nowNanos);
        }
        setIntent(null);
    }

    /** The follower agrees up to {@code verifiedIndex} and holds {@code durableIndex} of it durably. */
    void accepted(long verifiedIndex, long durableIndex, long nowNanos) {
        silent = false;
        if (durableIndex > matchIndex) {
            matchIndex = durableIndex;
            idleTicks = 0;
        }
        window.acknowledged(matchIndex, nowNanos);
        responseTime.acknowledged(matchIndex);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        // Less than was asked about is no answer: it comes of a sync that began under the last leader.
        if (state != ReplicationState.REPLICATE && verifiedIndex >= nextIndex - 1) {
            state = ReplicationState.REPLICATE;
            nextIndex = verifiedIndex + 1;
            window.dropAfter(verifiedIndex);
            setIntent(null);
        }
        assert isConsistent() : this;
    }

    /**
     * The follower does not agree at {@code rejectedIndex}. Normally that is beyond what matched; if it is not, the follower
     * has lost what it once acknowledged, and must not be counted for it.
     *
     * @param retryIndex the next position to try
     * @return whether this answers the question that is open; an older answer changes nothing
     */
    boolean rejected(long rejectedIndex, long retryIndex) {
        boolean isOpen = state == ReplicationState.PROBE
                ? rejectedIndex == nextIndex - 1
                : state == ReplicationState.REPLICATE && rejectedIndex > matchIndex && rejectedIndex < nextIndex;
        if (!isOpen) {
            return false;
        }
        if (state == ReplicationState.REPLICATE) {
            window.shrink(); // The follower dropped entries, probably for lack of memory.
        }
        window.clear();
        if (rejectedIndex <= matchIndex) {
            matchIndex = Math.max(0, retryIndex);
        }
        probeFrom(Math.max(matchIndex, retryIndex) + 1);
        return true;
    }

    PeerStatus status(long lastIndex) {
        long lag = Math.max(0, lastIndex - matchIndex);
        return new PeerStatus(
                node, up, voter, forgetful, state, matchIndex, lag, nextIndex, window.count(), window.bytes());
    }

    /** True if the invariants of the fields hold. */
    private boolean isConsistent() {
        boolean fitsState = switch (state) {
            case PROBE -> intent == null && window.isBetween(matchIndex, Long.MAX_VALUE);
            case REPLICATE ->
                (intent == null || intent instanceof Replicate) && window.isBetween(matchIndex, nextIndex);
            case SNAPSHOT -> intent instanceof SendSnapshot && window.count() == 0;
        };
        return fitsState && 0 <= matchIndex && matchIndex < nextIndex;
    }

    @Override
    public String toString() {
        return "node " + node + " in " + state + ", match " + matchIndex + ", next " + nextIndex + ", in flight "
                + window + ", intent " + intent;
    }
}
