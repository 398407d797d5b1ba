package io.flotilla.log;

import io.flotilla.log.segment.LogState;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteVerdict;

/** The log with one rule broken each, for the simulator to catch. In this package because only it can break them. */
public final class WrongLog {
    private WrongLog() {}

    public static final LogRules SEQUENCES_NOT_ROLLED_BACK = new LogRules() {
        @Override
        long forgetSequencesFrom(long cutIndex) {
            return Long.MAX_VALUE;
        }
    };

    public static final LogRules ROLLED_BACK_REPLICA_VOTES = new LogRules() {
        @Override
        public VoteVerdict judge(LossEvidence evidence) {
            return evidence == LossEvidence.ROLLED_BACK_DIRECTORY ? VoteVerdict.KEEP : super.judge(evidence);
        }
    };

    public static final LogRules UNBOUNDED_FLUSH_ROUND = new LogRules() {
        @Override
        public boolean boundsFlushRounds() {
            return false;
        }
    };

    public static final LogRules MARKER_COMPACTED_TOO_EARLY = new LogRules() {
        @Override
        long markersBelow(long offsetEverywhere) {
            return Long.MAX_VALUE;
        }
    };

    public static final LogRules ABORTED_RANGES_MISSING_FROM_SNAPSHOT = new LogRules() {
        @Override
        byte[] encode(Snapshot snapshot) {
            try {
                Snapshot copy = Snapshot.decode(snapshot.encode());
                copy.producers().transactions().forgetAbortedBelow(Long.MAX_VALUE);
                return copy.encode();
            } catch (InvalidSnapshotException e) {
                throw new AssertionError(e);
            }
        }
    };

    public static final LogRules SEGMENTS_DROPPED_BEFORE_UPLOAD_COMMITS = new LogRules() {
        @Override
        long dropsSegmentsBelow(LogState state) {
            return Math.max(state.logStartOffset(), state.manifest().latest().endOffset());
        }
    };

    public static final LogRules OBJECT_NAMES_WITHOUT_TERM = new LogRules() {
        @Override
        long inObjectName(long termOrNonce) {
            return 0;
        }
    };

    public static final LogRules OBJECTS_DELETED_BEFORE_START_COMMITS = new LogRules() {
        @Override
        long deletesObjectsBelow(LogState state) {
            return state.snapshot().logStartOffset();
        }
    };

    public static final LogRules BACKUP_MISSES_A_TOMBSTONE = new LogRules() {
        @Override
        boolean isBackupStale(long completeOffset, long purgedOffset) {
            return false;
        }
    };

    public static final LogRules STALE_LOG_REJOINS = new LogRules() {
        @Override
        boolean isStale(long completeIndex, long leaderPurgedIndex) {
            return false;
        }
    };

    public static final LogRules TOMBSTONES_DROPPED_BEFORE_ALL_HAVE_THEM = new LogRules() {
        @Override
        long tombstonesBelow(long offsetEverywhere) {
            return Long.MAX_VALUE;
        }
    };
}
