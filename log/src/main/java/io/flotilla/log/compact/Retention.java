package io.flotilla.log.compact;

import io.flotilla.log.model.Deadlines;
import io.flotilla.log.model.SegmentInfo;
import java.util.List;

/** What {@code retention.ms} and {@code retention.bytes} ask of a log. */
public final class Retention {
    /** No limit. */
    public static final long UNLIMITED = -1;

    private Retention() {}

    /**
     * The log start offset that retention asks for: that of the oldest segment to keep, or the log's end if even the
     * active segment is beyond a limit. What is not committed is kept.
     *
     * @param segments oldest first, the last one active
     * @param retentionMs how long records are kept after their timestamp, in milliseconds, or {@link #UNLIMITED}
     * @param retentionBytes how much is kept at least, or {@link #UNLIMITED}
     * @param highWatermark records from here on are kept
     */
    public static long logStart(
            List<SegmentInfo> segments, long retentionMs, long retentionBytes, long nowMs, long highWatermark) {
        long excess = segments.stream().mapToLong(SegmentInfo::sizeInBytes).sum() - retentionBytes;
        for (SegmentInfo segment : segments) {
            boolean tooOld = retentionMs != UNLIMITED && nowMs - segment.newestMs() > retentionMs;
            boolean tooMuch = retentionBytes != UNLIMITED && excess >= segment.sizeInBytes();
            if (segment.nextOffset() > highWatermark || !(tooOld || tooMuch)) {
                return segment.baseOffset();
            }
            excess -= segment.sizeInBytes();
        }
        return segments.get(segments.size() - 1).nextOffset();
    }

    /** When the next of these segments exceeds {@code retention.ms} that does not yet, or {@link Deadlines#NEVER}. */
    public static long nextExpiryMs(List<SegmentInfo> segments, long retentionMs, long nowMs) {
        long next = Deadlines.NEVER;
        if (retentionMs != UNLIMITED) {
            for (SegmentInfo segment : segments) {
                long expiryMs = Deadlines.after(Deadlines.after(segment.newestMs(), retentionMs), 1);
                next = expiryMs > nowMs ? Math.min(next, expiryMs) : next;
            }
        }
        return next;
    }
}
