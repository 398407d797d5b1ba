package io.flotilla.log.mirror;

/**
 * How a copy follows the cuts of its source.
 *
 * @param offset a failover may remove records from here on, unless a cut has released them; {@link #NONE} if it may remove none
 * @param minCutOffset the copy can end only at a cut whose stable offset is at least this. Before it, the copy held nothing back, or
 *     lacks records that the source's compaction has replaced with later ones
 */
public record Hold(long offset, long minCutOffset) {
    public static final long NONE = -1;

    public boolean isActive() {
        return offset != NONE;
    }

    public Hold from(long next) {
        return new Hold(next, minCutOffset);
    }

    public Hold forCutsFrom(long stableOffset) {
        return new Hold(offset, Math.max(minCutOffset, stableOffset));
    }
}
