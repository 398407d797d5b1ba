package io.flotilla.log.segment;

import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.model.Deadlines;
import io.flotilla.log.model.LogConfig;
import io.flotilla.wire.record.RecordBatch;
import org.jspecify.annotations.NullMarked;

/** When a log closes its active segment. */
@NullMarked
public final class RollRule {
    /** A segment's timestamps may span the age of its newest record divided by this. */
    private static final int AGE_PER_SPAN = 4;

    /** A failover rewrites the segments that hold its last records, while their consumers wait. */
    private static final int MAX_HELD_SEGMENT_BYTES = 64 << 20;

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
                        || (active.size() >= MAX_HELD_SEGMENT_BYTES && isHolding(state))
                        || nowMs - active.firstAppendMs() >= config.segmentMs()
                        || isMuchYounger(batch.latestTimestamp(), active, config, nowMs)
                        || batch.lastOffset() - active.baseOffset() > Integer.MAX_VALUE)
                && state.endOffset() > active.baseOffset();
    }

    private static boolean isHolding(LogState state) {
        MirrorMark mark = state.mirror().latest();
        return mark != null && mark.isHolding();
    }

    /**
     * A copy gets years of records within minutes, and retention keeps a segment until its newest record expires. The allowed span grows
     * with the records' age. So a record outlives any retention, even one that is set later, by at most a quarter or {@code segment.ms},
     * and ten times the history takes only ten more segments.
     */
    private static boolean isMuchYounger(long timestamp, Segment active, LogConfig config, long nowMs) {
        long first = active.firstTimestamp();
        return first >= 0
                && timestamp > first
                && timestamp - first >= Math.max(config.segmentMs(), Math.abs(nowMs - timestamp) / AGE_PER_SPAN);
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
