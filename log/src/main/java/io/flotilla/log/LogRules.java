package io.flotilla.log;

import io.flotilla.log.flush.FlushRules;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.log.verdict.KeepOrAbstain;

/**
 * What a log's safety hangs on that no file system could break for a test. Not a setting: {@link #LOG} is what runs. They are
 * methods of an object so that tests can break them and prove that the checkers notice; nothing outside this package can.
 */
public class LogRules implements FlushRules, KeepOrAbstain {
    /** The rules as they must be. */
    public static final LogRules LOG = new LogRules();

    /** Just as safe, for simulations: even the smallest appends switch between redo journal and segment, and lead to snapshots. */
    public static final LogRules SWITCHING = new LogRules() {
        @Override
        public int journalLimit(int chosenBytes, long round) {
            return switch ((int) (round % 7)) {
                case 3, 4 -> 0;
                case 6 -> 128;
                default -> chosenBytes;
            };
        }

        @Override
        public long replayScale() {
            return 1 << 20;
        }
    };

    LogRules() {}

    /** Divides the bytes that logs may leave for recovery to replay. */
    public long replayScale() {
        return 1;
    }

    /** Where what is known of producers ends when the log is cut: with the log. Else the next batch counts as a repetition. */
    long forgetSequencesFrom(long cutIndex) {
        return cutIndex;
    }

    /** Tombstones from here on stay: a replica that lacks one, or copies what it deletes, would keep that. */
    long tombstonesBelow(long offsetEverywhere) {
        return offsetEverywhere;
    }

    /** Markers from here on stay: a replica that lacks one, or copies the records that it decides, would give those another outcome. */
    long markersBelow(long offsetEverywhere) {
        return offsetEverywhere;
    }

    /** A log that ends before the leader's purged tombstones and markers, and may need one, would keep deleted or aborted records. */
    boolean isStale(long completeIndex, long leaderPurgedIndex) {
        return completeIndex < leaderPurgedIndex;
    }

    /** The same for a backup, in offsets: a restore would bring deleted keys back. */
    boolean isBackupStale(long completeOffset, long purgedOffset) {
        return completeOffset < purgedOffset;
    }

    /** Segments below this offset go: a committed entry says that their records are deleted or in the object store. */
    long dropsSegmentsBelow(LogState state) {
        return Math.max(state.logStartOffset(), state.manifest().committed().localStartOffset());
    }

    /** Objects below this offset go. It is the committed log start, since another leader may keep what this one only proposed to delete. */
    long deletesObjectsBelow(LogState state) {
        return state.logStartOffset();
    }

    /** The term and a random number are part of an object's name, so that no upload overwrites another. */
    long inObjectName(long termOrNonce) {
        return termOrNonce;
    }

    /** A snapshot file holds all of the state, because recovery does not replay the entries before it. */
    byte[] encode(Snapshot snapshot) {
        return snapshot.encode();
    }
}
