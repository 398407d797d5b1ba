package io.flotilla.raft.core;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.SnapshotRequest;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Action;
import io.flotilla.raft.trust.Trust.Finding;
import io.flotilla.raft.trust.Verdict;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the reasons why a follower's log may not continue with its leader's, and asks {@link Trust} for the verdict. A check returns null
 * if the log may continue. Otherwise the host drops the message, and carries out the verdict. The core's thread owns it.
 */
@NullMarked
public final class LogChecks {
    private static final int NO_TERM = -1;

    private final Replica replica;
    private final RaftLog log;
    private final Following following;
    private final Roles roles;

    /** Since the log opened, it has not continued with a leader's or committed as one, and no operator has chosen another copy. */
    private boolean isAsFound = true;

    /** The latest term whose leader this replica refuses, or {@link #NO_TERM}. */
    private int refusedTerm = NO_TERM;

    /** The term in which the log got its first entries or its snapshot; 0 if that was before it opened. */
    private int beganInTerm;

    LogChecks(Replica replica, Following following, Roles roles) {
        this.replica = replica;
        this.log = replica.log;
        this.following = following;
        this.roles = roles;
    }

    /** Whether this replica {@linkplain Action#REFUSE refuses} the leader of a term. The host must drop that term's messages. */
    public boolean refuses(int term) {
        return term == refusedTerm;
    }

    /** Checks any message before {@link RaftCore#step}. A refusal also tells the leader that this replica does not count. */
    public @Nullable Verdict checkMessage(int from, RaftMessage message, LogTraits traits) {
        LogConflict conflict = conflictWith(message);
        if (conflict == null) {
            return null;
        }
        boolean mayTruncate = !conflict.committed() && traits.isMetadata();
        if (!conflict.diverges() || !isAsFound) {
            return mayTruncate ? null : verdictOn(Finding.SUPERSEDED);
        }
        Verdict verdict = verdictOn(mayTruncate ? Finding.DIVERGED_METADATA : Finding.DIVERGED);
        if (verdict != null && verdict.action() == Action.REFUSE) {
            refusedTerm = message.term();
            roles.becomeFollower(refusedTerm, from);
            following.acknowledge();
            replica.forgetLeader();
        }
        return verdict;
    }

    /** Checks the entries that the host is about to pass to {@link RaftCore#step}, after {@link #checkMessage}. */
    public @Nullable Verdict checkEntries(AppendRequest request, LogTraits traits) {
        long first = following.firstNewIndex(request);
        if (first == 0) {
            return null;
        }
        if (!traits.continueFrom(first - 1, request.purged())) {
            return verdictOn(Finding.STALE);
        }
        yieldToLeaders();
        if (log.lastIndex() == 0) {
            beganInTerm = request.term();
        } else if (crossesRecovery(request.entries()) && traits.hasManifest()) {
            return verdictOn(Finding.MANIFEST_DIFFERS);
        }
        return isAddedBackBy(request) && traits.hasTombstones() ? verdictOn(Finding.ADDED_BACK) : null;
    }

    /** Checks the log when the replica has learned of a leader. */
    public @Nullable Verdict checkLog(LogTraits traits) {
        return traits.hasTombstones() && traits.isOutdated() ? verdictOn(Finding.OUTDATED) : null;
    }

    /** An operator has chosen another copy, so this replica refuses no leader any more. */
    public void yieldToLeaders() {
        isAsFound = false;
        refusedTerm = NO_TERM;
    }

    /** A snapshot has replaced the log in memory, so earlier recoveries no longer matter. */
    public void logReplaced() {
        yieldToLeaders();
        beganInTerm = replica.term();
    }

    void committedAsLeader() {
        isAsFound = false;
    }

    private @Nullable Verdict verdictOn(Finding finding) {
        Verdict verdict = replica.trust().verdictOn(finding);
        return verdict.action() == Action.FOLLOW ? null : verdict;
    }

    /** Whether one of the entries opens a forced recovery that happened after this log began. */
    private boolean crossesRecovery(List<EntryRef> entries) {
        int before = log.lastTerm();
        for (int i = 0; i < entries.size(); i++) {
            int term = entries.get(i).term();
            if (RecoveryTerms.isRecoveryBetween(before, term) && term > beganInTerm) {
                return true;
            }
            before = Math.max(before, term);
        }
        return false;
    }

    /** Returns the conflict that a leader's message shows and that truncation must not settle, or null. */
    @Nullable
    LogConflict conflictWith(RaftMessage message) {
        if (message.term() < replica.term() || log.lastIndex() == 0) {
            return null;
        }
        boolean missedRecovery =
                !replica.trust().votes() && RecoveryTerms.isRecoveryBetween(log.lastTerm(), message.term());
        if (missedRecovery
                && message instanceof SnapshotRequest snapshot
                && (contradicts(snapshot.lastIndex(), snapshot.lastTerm()) || mayHideConflict(snapshot))) {
            // A snapshot does not show where the histories split, so that may be among the committed entries.
            long index = Math.min(snapshot.lastIndex(), log.commitIndex() > 0 ? log.commitIndex() : log.lastIndex());
            return conflictAt(index, snapshot.lastTerm());
        }
        if (message instanceof AppendRequest request) {
            // Raft truncates what is uncommitted. But two voters' logs conflict only after a restore, and the commit
            // mark may be old.
            Configuration members = replica.configuration();
            boolean isPair = members.voters().size() == 2 && !members.isJoint();
            LogConflict conflict =
                    conflictUpTo(missedRecovery || isPair ? log.lastIndex() : log.commitIndex(), request);
            // One of two voters has helped to elect the leader, so it stops.
            return conflict != null && conflict.committed() && isPair && !missedRecovery ? null : conflict;
        }
        return null;
    }

    private @Nullable LogConflict conflictUpTo(long limit, AppendRequest request) {
        if (request.prevIndex() <= limit && contradicts(request.prevIndex(), request.prevTerm())) {
            return conflictAt(request.prevIndex(), request.prevTerm());
        }
        List<EntryRef> entries = request.entries();
        for (int i = 0; i < entries.size() && entries.get(i).firstIndex() <= limit; i++) {
            EntryRef entry = entries.get(i);
            if (contradicts(entry.firstIndex(), entry.term())) {
                return conflictAt(entry.firstIndex(), entry.term());
            }
        }
        return null;
    }

    private LogConflict conflictAt(long index, int leaderTerm) {
        boolean committed = index <= log.commitIndex();
        return new LogConflict(
                index, committed, committed || RecoveryTerms.isRecoveryBetween(log.lastTerm(), leaderTerm));
    }

    /** A snapshot beyond this log's end includes its committed entries only if it ends in the same history, in no earlier term. */
    private boolean mayHideConflict(SnapshotRequest snapshot) {
        return snapshot.lastIndex() > log.lastIndex()
                && (snapshot.lastTerm() < log.lastTerm()
                        || RecoveryTerms.isRecoveryBetween(log.lastTerm(), snapshot.lastTerm()));
    }

    /** Whether this log has, or had before its start moved, an entry of another term at an index. */
    private boolean contradicts(long index, int term) {
        long base = log.firstIndex() - 1;
        return index < base ? term > log.termAt(base) : index <= log.lastIndex() && log.termAt(index) != term;
    }

    /** Whether a request would append a configuration that adds this replica back, so that its log predates a removal. */
    private boolean isAddedBackBy(AppendRequest request) {
        List<EntryRef> entries = request.entries();
        long agreedIndex = Math.max(request.prevIndex(), log.commitIndex());
        int next = 0;
        while (next < entries.size() && following.matchesEntry(entries.get(next))) {
            agreedIndex = Math.max(agreedIndex, entries.get(next++).lastIndex());
        }
        Configuration before = null;
        for (; next < entries.size(); next++) {
            Configuration after = entries.get(next).configuration();
            if (after != null) {
                if (isLeftOutOf(before == null ? log.configurationAt(agreedIndex) : before) && !isLeftOutOf(after)) {
                    return true;
                }
                before = after;
            }
        }
        return false;
    }

    private boolean isLeftOutOf(Configuration configuration) {
        return !configuration.members().isEmpty() && !configuration.members().contains(replica.id());
    }
}
