package io.flotilla.raft.core;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.Readmission;
import io.flotilla.raft.message.SnapshotRequest;
import io.flotilla.raft.message.SnapshotResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.Trust.Event;
import java.util.List;

/** The follower's side of replication: taking entries and snapshots from the leader of the term, and acknowledging them. */
final class Following {
    private final Replica replica;
    private final RaftLog log;

    /** The highest index known to agree with the log of this term's leader. */
    private long verifiedIndex;

    /** The highest commit index heard of in this term; may be ahead of what is verified. A recovery can give up an earlier term's. */
    private long leaderCommit;

    private InstallSnapshot installing;

    /** The term in which the last installation began. */
    private int installingTerm;

    Following(Replica replica) {
        this.replica = replica;
        this.log = replica.log;
    }

    /** A new term: nothing is known of its leader's log. */
    void enterTerm() {
        verifiedIndex = 0;
        leaderCommit = 0;
    }

    /** True if this replica has heard a commit index of this term's leader, and has reached the highest one that it heard. */
    boolean hasReachedLeaderCommit() {
        return leaderCommit > 0 && log.commitIndex() >= leaderCommit && log.termAt(log.commitIndex()) == replica.term();
    }

    /** True while the log is about to be replaced, so that nothing can be appended to it. */
    boolean isInstalling() {
        return installing != null;
    }

    /** Raft 5.3 and figure 2, AppendEntries receiver 2 to 5. */
    void onAppendRequest(AppendRequest request) {
        if (isInstalling()) {
            return; // The leader probes again.
        }
        if (!matches(request.prevIndex(), request.prevTerm())) {
            long hint = log.lastIndexWithin(request.prevIndex(), request.prevTerm());
            answer(AppendResponse.rejected(replica.term(), request.prevIndex(), hint, log.termAt(hint)));
            return;
        }
        if (namesLaterIncarnation(request.entries())) {
            forget();
            return;
        }
        boolean isNew = appendMissing(request.entries());
        verifiedIndex = Math.max(verifiedIndex, request.lastIndex());
        learnCommit(request.commitIndex());
        if (!isNew) {
            acknowledge();
        }
    }

    /** See {@link RaftCore#firstNewIndex}. */
    long firstNewIndex(AppendRequest request) {
        if (isInstalling()
                || request.term() < replica.term()
                || replica.hasLogFromBeforeRecovery(request.term())
                || !matches(request.prevIndex(), request.prevTerm())) {
            return 0;
        }
        List<EntryRef> entries = request.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (!matchesEntry(entries.get(i))) {
                return entries.get(i).firstIndex();
            }
        }
        return 0;
    }

    /** True if the log agrees with the leader's up to {@code index}: what is committed always does (Raft 5.4). */
    private boolean matches(long index, int term) {
        if (index > log.commitIndex()) {
            return log.termAt(index) == term;
        }
        int own = log.termAt(index);
        if (own != TermHistory.UNKNOWN && own != term) {
            throw new InvariantViolation("leader " + replica.leaderId() + " of term " + replica.term() + " has term "
                    + term + " at index " + index + ", but term " + own + " is committed here");
        }
        return true;
    }

    /** Appends what is not there yet, after cutting off what contradicts it. Returns whether there was any. */
    private boolean appendMissing(List<EntryRef> entries) {
        boolean isNew = false;
        for (int i = 0; i < entries.size(); i++) {
            EntryRef entry = entries.get(i);
            if (replica.rules.isThere(matchesEntry(entry))) {
                continue;
            }
            if (entry.firstIndex() <= log.lastIndex()) {
                log.truncate(entry.firstIndex());
            }
            log.append(entry);
            isNew = true;
        }
        return isNew;
    }

    /** True if there is an entry to append that has this replica in a later incarnation. */
    private boolean namesLaterIncarnation(List<EntryRef> entries) {
        for (int i = 0; i < entries.size(); i++) {
            EntryRef entry = entries.get(i);
            if (entry.configuration() != null && isOutlivedBy(entry.configuration()) && !matchesEntry(entry)) {
                return true;
            }
        }
        return false;
    }

    private boolean isOutlivedBy(Configuration configuration) {
        return replica.isOutlivedBy(configuration.incarnation(replica.id()));
    }

    /** Nothing is taken in before it is written down that promises were lost; the leader hears of it then, and sends again. */
    private void forget() {
        replica.on(Event.OUTLIVED);
        acknowledge();
    }

    boolean matchesEntry(EntryRef entry) {
        return entry.lastIndex() <= log.lastIndex() && matches(entry.lastIndex(), entry.term());
    }

    /**
     * The leader says that nothing forgotten can count any more. That holds for what is in the log as well: it shows the
     * configuration without this replica's vote.
     */
    void onReadmission(Readmission message) {
        boolean holdsIt = log.durableIndex() >= message.index() && log.termAt(message.index()) == replica.term();
        boolean isMeant = replica.rules.isNamed(message.incarnation(), replica.newIncarnation());
        if (replica.isForgetful()
                && holdsIt
                && isMeant
                && replica.rules.mayReadmit(true, replica.configuration().isVoter(replica.id()))) {
            replica.on(Event.READMITTED);
            replica.voteFor(replica.leaderId()); // In this term, there is no other.
            acknowledge();
        }
    }

    /** Log matching (Raft 5.3): an entry of the same index and term means that the logs agree up to there. */
    void onCommitNotice(CommitNotice notice) {
        learnCommit(notice.commitIndex(), notice.commitTerm());
    }

    /** The leader's commit index, and the term of the entry there. */
    void learnCommit(long commitIndex, int commitTerm) {
        if (log.termAt(commitIndex) == commitTerm) {
            verifiedIndex = Math.max(verifiedIndex, commitIndex);
        }
        learnCommit(commitIndex);
    }

    /** The leader's commit index, from whichever message. It counts as far as the logs are known to agree. */
    private void learnCommit(long commitIndex) {
        leaderCommit = Math.max(leaderCommit, commitIndex);
        log.commitTo(replica.rules.followerCommit(leaderCommit, verifiedIndex, log.lastIndex()));
    }

    /** Tells the leader how far the logs agree and how much of that is durable. */
    void acknowledge() {
        if (replica.leaderId() != RaftCore.NO_NODE) {
            answer(AppendResponse.accepted(replica.term(), verifiedIndex, heldIndex()));
        }
    }

    /** Up to where this replica durably holds what the leader of its term does. */
    long heldIndex() {
        return replica.rules.followerMatch(log.durableIndex(), verifiedIndex);
    }

    /** Raft figure 13, InstallSnapshot receiver. */
    void onSnapshotRequest(int from, SnapshotRequest request) {
        if (isInstalling()) {
            return;
        }
        long index = request.lastIndex();
        boolean isCovered = index <= log.commitIndex() || log.termAt(index) == request.lastTerm();
        if (replica.rules.hasWhatSnapshotCovers(isCovered)) {
            keepLog(index);
            return;
        }
        if (isOutlivedBy(request.configuration())) {
            forget();
            return;
        }
        replica.outbox.takePart(new TakePart(from, request));
    }

    /** Asks for the rest of a snapshot, or for its installation once all of it is there. */
    void partTaken(TakePart taken, long heldBytes) {
        SnapshotRequest part = taken.part();
        if (isInstalling() || part.term() != replica.term() || taken.from() != replica.leaderId()) {
            return;
        }
        if (heldBytes < 0) {
            reply(SnapshotResponse.failed(replica.term(), part.lastIndex()));
        } else if (heldBytes < part.totalBytes()) {
            reply(SnapshotResponse.receiving(replica.term(), part.lastIndex(), heldBytes));
        } else {
            installing = new InstallSnapshot(taken.from(), part.lastIndex(), part.lastTerm(), part.configuration());
            installingTerm = replica.term();
            replica.outbox.install(installing);
        }
    }

    /** Figure 13, step 6: the log already holds what the snapshot covers, so it stays. */
    private void keepLog(long index) {
        verifiedIndex = Math.max(verifiedIndex, index);
        learnCommit(index);
        if (log.durableIndex() >= index) {
            reportInstalled(index);
        } else {
            acknowledge();
        }
    }

    /** Figure 13, steps 7 and 8. A later leader may lack what the snapshot covers, if a recovery gave that up. */
    void snapshotInstalled(InstallSnapshot snapshot) {
        if (snapshot != installing) {
            throw new InvariantViolation(snapshot + " installed, but " + installing + " was asked for");
        }
        installing = null;
        log.reset(snapshot);
        if (installingTerm == replica.term()) {
            verifiedIndex = Math.max(verifiedIndex, snapshot.index());
            replyToSnapshot(snapshot, true);
        }
    }

    void snapshotFailed(InstallSnapshot snapshot) {
        if (snapshot == installing) {
            installing = null;
            replyToSnapshot(snapshot, false);
        }
    }

    private void replyToSnapshot(InstallSnapshot snapshot, boolean installed) {
        if (replica.leaderId() != snapshot.from()) {
            return;
        }
        if (installed) {
            reportInstalled(snapshot.index());
        } else {
            reply(SnapshotResponse.failed(replica.term(), snapshot.index()));
        }
    }

    /** Only an {@link AppendResponse} says that a replica is forgetful, and an idle leader sends no append after the snapshot. */
    private void reportInstalled(long index) {
        if (replica.isForgetful()) {
            acknowledge();
        }
        reply(SnapshotResponse.installed(replica.term(), index));
    }

    private void answer(AppendResponse response) {
        reply(replica.isForgetful() ? response.ofForgetful(replica.newIncarnation()) : response);
    }

    private void reply(RaftMessage response) {
        replica.send(replica.leaderId(), response);
    }
}
