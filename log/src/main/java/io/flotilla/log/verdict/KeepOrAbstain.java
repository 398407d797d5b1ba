package io.flotilla.log.verdict;

import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import java.io.IOException;

/**
 * The rule for a replica that reopens: it has every entry and vote that it acknowledged, or it does not vote as if it had
 * (Protocol-Aware Recovery, FAST 2018). Brokers run these defaults, and tests override them to prove each case necessary.
 */
public interface KeepOrAbstain {
    /** Evidence that a plain power loss can leave must not lead to abstention: all replicas may have it, and none could readmit the others. */
    default VoteVerdict judge(LossEvidence evidence) {
        return switch (evidence) {
            case UNFINISHED_WRITE -> VoteVerdict.KEEP;
            case AMBIGUOUS_TAIL, AMBIGUOUS_REDO_FRAME, LOST_WRITE_CACHE, SHORT_LOG -> VoteVerdict.INCOMPLETE;
            case CORRUPT_TAIL,
                    LOST_END,
                    MISSING_LOG,
                    UNIDENTIFIED_LOG,
                    LOST_REDO_JOURNAL,
                    LOST_VOTE_JOURNAL,
                    OUTDATED_DIRECTORY,
                    ROLLED_BACK_DIRECTORY,
                    ROLLED_BACK_WITHOUT_COUNTER,
                    ACCEPTED_LOSS -> VoteVerdict.ABSTAIN;
        };
    }

    /** Stores the verdict on a closed log durably. Call it before any change that removes the evidence. Blocks. */
    default void report(LogFiles log, LossEvidence evidence) throws IOException {
        report(log, evidence, VoteFloor.UNKNOWN);
    }

    /** Like {@link #report(LogFiles, LossEvidence)}, for a loss whose last batch is known. An earlier, stricter verdict stays in force. */
    default void report(LogFiles log, LossEvidence evidence, VoteFloor floor) throws IOException {
        VoteVerdict verdict = judge(evidence);
        if (verdict == VoteVerdict.ABSTAIN) {
            // Any other loss ends the mark, because the log no longer holds all that its snapshot held.
            boolean isRollback = evidence == LossEvidence.ROLLED_BACK_DIRECTORY
                    || evidence == LossEvidence.ROLLED_BACK_WITHOUT_COUNTER;
            // The cause comes first, or a crash would leave what looks like another kind of loss.
            if (isRollback || log.has(LogFlag.ROLLED_BACK)) {
                log.set(LogFlag.ROLLED_BACK, isRollback);
            }
            log.set(LogFlag.FORGETFUL, true);
            if (evidence != LossEvidence.ROLLED_BACK_DIRECTORY) {
                log.set(LogFlag.OUTDATED, true);
            }
        } else if (verdict == VoteVerdict.INCOMPLETE) {
            floor.raise(log);
        }
    }
}
