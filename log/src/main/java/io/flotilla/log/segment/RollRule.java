package io.flotilla.log.segment;

import io.flotilla.log.model.Deadlines;
import io.flotilla.log.model.LogConfig;
import io.flotilla.wire.record.RecordBatch;
import org.jspecify.annotations.NullMarked;

/** When a log closes its active segment. */
@NullMarked
public final class RollRule {
    private RollRule() {}

    /**
     * Whether a batch belongs into a new segment. A segment without records is never closed, so that base offsets, and with
     * them file names, stay unique.
     */
    public static boolean shouldRoll(LogState state, RecordBatch batch, LogConfig config, long nowMs) {
        Segment active = state.active();
        return active.size() > 0
                && !batch.isRaftEntry()
                && (active.size() + batch.sizeInBytes() > config.segmentBytes()
                        || nowMs - active.firstAppendMs() >= config.segmentMs()
                        || isMuchYounger(batch, active, config)
                        || batch.lastOffset() - active.baseOffset() > Integer.MAX_VALUE)
                && state.endOffset() > active.baseOffset();
    }

    /** Where days come within minutes, as in a copy: in one segment the old would be kept for as long as the new. */
    private static boolean isMuchYounger(RecordBatch batch, Segment active, LogConfig config) {
        return active.firstTimestamp() >= 0 && batch.maxTimestamp() - active.firstTimestamp() >= config.segmentMs();
    }

    /** Whether the active segment has records, and its first batch came at least this long ago. */
    public static boolean isActiveOlderThan(LogState state, long ageMs, long nowMs) {
        return nowMs >= activeReachesAgeMs(state, ageMs);
    }

    /** When the active segment's first batch is this old; {@link Deadlines#NEVER} while it has no records. */
    public static long activeReachesAgeMs(LogState state, long ageMs) {
        Segment active = state.active();
        return state.endOffset() > active.baseOffset()
                ? Deadlines.after(active.firstAppendMs(), ageMs)
                : Deadlines.NEVER;
    }
}
