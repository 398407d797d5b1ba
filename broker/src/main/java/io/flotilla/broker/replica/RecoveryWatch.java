package io.flotilla.broker.replica;

import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.message.EntryRef;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Notices when a follower's log continues across an unsafe recovery that happened after the log began. Used on the replica's loop. */
@NullMarked
final class RecoveryWatch {
    /** The term in which the log got its first entries or its snapshot; 0 if that was before it was opened. */
    private int beganInTerm;

    /** The log begins, or begins again with a snapshot, in this term. */
    void began(int term) {
        beganInTerm = term;
    }

    /** Whether one of the entries opens such a recovery for a log that ends in {@code lastTerm}. */
    boolean isCrossedBy(int lastTerm, List<EntryRef> entries) {
        int before = lastTerm;
        for (int i = 0; i < entries.size(); i++) {
            int term = entries.get(i).term();
            if (RecoveryTerms.isRecoveryBetween(before, term) && term > beganInTerm) {
                return true;
            }
            before = Math.max(before, term);
        }
        return false;
    }
}
