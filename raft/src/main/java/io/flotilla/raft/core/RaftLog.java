package io.flotilla.raft.core;

import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.quorum.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * What the core knows of the log without holding it: where it begins and ends, the term of each index, how far it is durable
 * and committed, the configurations in it; and what the host has yet to be told to write.
 *
 * <p>Each step that moves an index asserts {@link #isConsistent}. A step that the host or a peer must not ask for throws an
 * {@link InvariantViolation} instead, also in production.
 */
final class RaftLog {
    private final SafetyRules rules;
    private final TermHistory terms;
    private final Membership membership;

    /** The end of the log, written or not; {@code firstIndex() - 1} if the log is empty. */
    private long lastIndex;

    /** The log survives a crash up to here. {@code 0 <= durableIndex <= writtenIndex}. */
    private long durableIndex;

    /**
     * {@code firstIndex() - 1 <= commitIndex <= lastIndex}. It may exceed {@link #durableIndex}, because other replicas can be the
     * majority.
     */
    private long commitIndex;

    /** Changes whenever written entries are removed from the end or replaced, so that a sync of those does not count. */
    private int generation;

    /** The last index the host has been told to write; entries beyond are in {@link #unwritten}. At most {@link #lastIndex}. */
    private long writtenIndex;

    /** Where the host has yet to cut the log, which is at {@code writtenIndex + 1}; 0 if nowhere. */
    private long truncateFrom;

    /** Starts at {@code writtenIndex + 1}. Empty exactly if {@code writtenIndex == lastIndex}. */
    private List<EntryRef> unwritten = new ArrayList<>();

    RaftLog(DurableState found, SafetyRules rules) {
        this.rules = rules;
        terms = new TermHistory(found.baseIndex(), found.baseTerm());
        found.termStarts().forEach(start -> terms.append(start.term(), start.firstIndex()));
        membership = new Membership(found.configurations());
        lastIndex = found.lastIndex();
        durableIndex = lastIndex;
        writtenIndex = lastIndex;
        commitIndex = found.commitIndex();
        assert isConsistent() : this;
    }

    long firstIndex() {
        return terms.baseIndex() + 1;
    }

    long lastIndex() {
        return lastIndex;
    }

    int lastTerm() {
        return terms.termAt(lastIndex);
    }

    long durableIndex() {
        return durableIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    Configuration configuration() {
        return membership.current();
    }

    /** The configuration in force and the index that brought it. */
    ConfigurationAt latestConfiguration() {
        return membership.latest();
    }

    /** True if the configuration in force is committed, so that it stays. */
    boolean isConfigurationCommitted() {
        return membership.latest().index() <= commitIndex;
    }

    /** True if {@code node} votes in the last configuration known to be committed, or in one that followed. */
    boolean mayStillVote(int node) {
        return membership.isVoterSince(commitIndex, node);
    }

    /** The configuration that was in force at {@code index}, from the one before the log's first entry on. */
    Configuration configurationAt(long index) {
        return membership.at(index);
    }

    /** The term at {@code index}, or {@link TermHistory#UNKNOWN} before the log or after its end. */
    int termAt(long index) {
        return index > lastIndex ? TermHistory.UNKNOWN : terms.termAt(index);
    }

    /** The largest index that is at most {@code index} and of a term of at most {@code term}; may lie before the log. */
    long lastIndexWithin(long index, int term) {
        return terms.lastIndexWithin(Math.min(index, lastIndex), term);
    }

    List<TermGap> gaps() {
        return terms.gaps();
    }

    void append(EntryRef entry) {
        if (entry.firstIndex() != lastIndex + 1) {
            throw new InvariantViolation("entry " + entry + " does not follow index " + lastIndex);
        }
        terms.append(entry.term(), entry.firstIndex());
        lastIndex = entry.lastIndex();
        if (entry.configuration() != null) {
            membership.append(entry.firstIndex(), entry.configuration());
        }
        unwritten.add(entry);
        assert isConsistent() : this;
    }

    /** Removes {@code fromIndex} and everything after it. */
    void truncate(long fromIndex) {
        if (!rules.mayTruncate(fromIndex, commitIndex)) {
            throw new InvariantViolation(
                    "asked to truncate from index " + fromIndex + ", but " + commitIndex + " is committed");
        }
        terms.truncate(fromIndex);
        membership.truncate(fromIndex);
        lastIndex = fromIndex - 1;
        unwritten.removeIf(entry -> entry.firstIndex() >= fromIndex);
        if (fromIndex <= writtenIndex) {
            truncateFrom = fromIndex;
            writtenIndex = lastIndex;
            durableIndex = Math.min(durableIndex, lastIndex);
            generation++;
        }
        assert isConsistent() : this;
    }

    /** The log begins at {@code firstIndex} now; what lies before is only in snapshots. */
    void compact(long firstIndex) {
        if (firstIndex > commitIndex + 1) {
            throw new InvariantViolation("log start " + firstIndex + " is beyond the commit index " + commitIndex);
        }
        terms.compact(firstIndex - 1);
        membership.compact(firstIndex - 1);
        assert isConsistent() : this;
    }

    void retainConfigurations(LongPredicate isNeeded) {
        membership.retain(isNeeded, commitIndex);
    }

    /** Replaces the log, which has not changed since the host was asked to install it, by a durable snapshot. */
    void reset(InstallSnapshot snapshot) {
        terms.reset(snapshot.index(), snapshot.term());
        membership.reset(snapshot.index(), snapshot.configuration());
        lastIndex = snapshot.index();
        durableIndex = lastIndex;
        writtenIndex = lastIndex;
        commitIndex = lastIndex;
        generation++;
        assert isConsistent() : this;
    }

    /** Raises the commit index. Returns whether it moved. */
    boolean commitTo(long index) {
        if (index <= commitIndex) {
            return false;
        }
        if (index > lastIndex) {
            throw new InvariantViolation("commit index " + index + " is beyond the last index " + lastIndex);
        }
        commitIndex = index;
        assert isConsistent() : this;
        return true;
    }

    /** Raises the durable index. Returns whether it moved. */
    boolean durableTo(long index) {
        if (index > writtenIndex) {
            throw new InvariantViolation(
                    "index " + index + " reported durable, but only " + writtenIndex + " is written");
        }
        if (index <= durableIndex) {
            return false;
        }
        durableIndex = index;
        assert isConsistent() : this;
        return true;
    }

    int generation() {
        return generation;
    }

    boolean hasUnwritten() {
        return !unwritten.isEmpty() || truncateFrom != 0;
    }

    /** Where the host must cut the log, or 0; forgotten once asked. */
    long takeTruncation() {
        long from = truncateFrom;
        truncateFrom = 0;
        return from;
    }

    /** What the host must append; forgotten once asked. */
    List<EntryRef> takeUnwritten() {
        assert truncateFrom == 0 : "the host must cut the log before it appends: " + this;
        writtenIndex = lastIndex;
        if (unwritten.isEmpty()) {
            return List.of();
        }
        List<EntryRef> taken = unwritten;
        unwritten = new ArrayList<>();
        return taken;
    }

    /** True if the invariants of the fields hold. */
    private boolean isConsistent() {
        boolean isOrdered = terms.baseIndex() <= commitIndex
                && commitIndex <= lastIndex
                && 0 <= durableIndex
                && durableIndex <= writtenIndex
                && writtenIndex <= lastIndex;
        long firstUnwritten =
                unwritten.isEmpty() ? lastIndex + 1 : unwritten.get(0).firstIndex();
        return isOrdered
                && firstUnwritten == writtenIndex + 1
                && unwritten.isEmpty() == (writtenIndex == lastIndex)
                && (truncateFrom == 0 || truncateFrom == writtenIndex + 1);
    }

    @Override
    public String toString() {
        return "first " + firstIndex() + ", commit " + commitIndex + ", durable " + durableIndex + ", written "
                + writtenIndex + ", last " + lastIndex + ", truncate from " + truncateFrom + ", unwritten "
                + unwritten;
    }
}
