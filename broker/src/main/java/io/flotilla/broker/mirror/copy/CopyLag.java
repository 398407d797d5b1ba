package io.flotilla.broker.mirror.copy;

/**
 * How far a copy is behind its source, in one term of its leader. Times are in milliseconds since the epoch, and -1 is unknown.
 *
 * <p>The source keeps a tombstone or marker for {@code delete.retention.ms} after compaction first meets it. So a copy misses none as long
 * as it reaches, within that time, every end that the source had.
 */
final class CopyLag {
    private long sourceEnd = -1;
    private long sourceSeenMs = -1;
    private long newestCopiedMs = -1;

    /** The copy has all that the source had at this time. */
    private long reachedMs = -1;

    /** The copy held no record at this time, so it needs no tombstone that the source met earlier. */
    private long emptyMs = -1;

    /** An end that the copy has yet to reach, or -1, and when the source had it. */
    private long goal = -1;

    private long goalMs;

    /**
     * Notes a fetch that has been copied.
     *
     * @param askedMs when the fetch was sent
     */
    void fetched(long highWatermark, long logEnd, long askedMs, long nowMs) {
        // A new leader's high watermark may lag behind its predecessor's.
        sourceEnd = Math.max(sourceEnd, highWatermark);
        sourceSeenMs = nowMs;
        if (logEnd >= sourceEnd) {
            reachedMs = askedMs;
            goal = -1;
        } else if (logEnd >= goal) {
            reachedMs = goal < 0 ? reachedMs : goalMs;
            goal = sourceEnd;
            goalMs = askedMs;
        }
    }

    void wasEmptyAt(long millis) {
        emptyMs = millis;
    }

    void copied(long timestampMs) {
        newestCopiedMs = timestampMs;
    }

    /** Before this time, the source's compaction had met nothing that the copy still needs. */
    long completeMs() {
        return Math.max(reachedMs, emptyMs);
    }

    long sourceEnd() {
        return sourceEnd;
    }

    long sourceSeenMs() {
        return sourceSeenMs;
    }

    /** About the age of the oldest missing record, which is younger than the last copied one and than the last end that was reached. */
    long lagMs(long copiedOffset, long nowMs) {
        if (sourceEnd >= 0 && copiedOffset >= sourceEnd) {
            return 0;
        }
        long sinceMs = Math.max(reachedMs, newestCopiedMs);
        return sinceMs < 0 ? -1 : Math.max(1, nowMs - sinceMs);
    }
}
