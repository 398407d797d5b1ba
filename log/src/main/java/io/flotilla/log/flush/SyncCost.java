package io.flotilla.log.flush;

import org.jspecify.annotations.NullMarked;

/**
 * Estimates how many bytes a disk could write in the time that one more sync adds to a round. An append below that size is cheaper
 * to write twice, through the redo journal, than to sync in its segment.
 *
 * <p>It fits {@code time = latency + a * bytes + b * syncs} to the recent rounds by least squares; the cost is {@code b / a}.
 * Durability does not depend on it. Not thread-safe.
 */
@NullMarked
final class SyncCost {
    /** A segment's sync writes its last page again. */
    static final int MIN_BYTES = 4 << 10;

    /** Cloud volumes count up to 256 KiB as one I/O, so writing more than half of that twice saves none. */
    private static final int MAX_BYTES = 128 << 10;

    /** The weight of a round falls to about a third after so many others. */
    private static final int MEMORY_ROUNDS = 128;

    /** If all syncs have one size, the fit cannot tell bytes from syncs. So one round in so many journals all that it can. */
    private static final int ROUNDS_PER_PROBE = 64;

    /** A fit needs so many rounds, one of them a probe. Until then the previous fit stays in use. */
    private static final int MIN_ROUNDS = 12;

    // Unless bytes and syncs take this long per round and this part of the time, the disk is not the bottleneck.
    private static final double MIN_WORK_NANOS = 2e6;
    private static final double MIN_WORK_SHARE = 0.2;

    /** A round counts as at most this many times as long as expected, so that one pause changes little. */
    private static final int MAX_SURPRISE = 2;

    /** After so many rounds in a row that are off by that factor, the disk has changed and the fit restarts. */
    private static final int SURPRISES_PER_RESTART = 4;

    /** A short round shows for this long that syncs are cheap. Long ones may only have waited for a processor. */
    private static final double CHEAP_SYNCS_NANOS = 3e9;

    /** Added to the variance of the syncs, so that they count as free until rounds show their cost. */
    private static final double RIDGE = 0.1;

    private long rounds;
    private int surprises;
    private double nanosSinceShortRound = Double.POSITIVE_INFINITY;
    private double meanBytes;
    private double meanSyncs;
    private double meanNanos;
    private double meanIdleNanos;

    // Variances and covariances.
    private double bytesBytes;
    private double syncsSyncs;
    private double bytesSyncs;
    private double bytesNanos;
    private double syncsNanos;

    private double nanosPerByte;
    private double nanosPerSync;

    /** The cost of a sync. While the disk is not the bottleneck, it is a constant that favours latency and CPU time. */
    int bytes() {
        if (!isBottleneck()) {
            return FlushTarget.SYNC_COST_BYTES;
        }
        return (int) Math.max(MIN_BYTES, Math.min(nanosPerSync / nanosPerByte, maxBytes()));
    }

    /** The most bytes of one log that the next round should journal. */
    int journalLimit() {
        return rounds % ROUNDS_PER_PROBE == MIN_ROUNDS - 1 && isBottleneck() ? maxBytes() : bytes();
    }

    private int maxBytes() {
        return nanosSinceShortRound < CHEAP_SYNCS_NANOS ? FlushTarget.SYNC_COST_BYTES : MAX_BYTES;
    }

    private boolean isBottleneck() {
        double workNanos = Math.min(meanNanos, nanosPerByte * meanBytes + nanosPerSync * meanSyncs);
        return workNanos >= Math.max(MIN_WORK_NANOS, MIN_WORK_SHARE * (meanNanos + meanIdleNanos));
    }

    /**
     * Learns from a round.
     *
     * @param bytes all that its syncs wrote, second copies included
     * @param idleNanos the time between the previous round and this one
     */
    void addRound(double bytes, double syncs, double nanos, double idleNanos) {
        nanosSinceShortRound = nanos < MIN_WORK_NANOS ? 0 : nanosSinceShortRound + nanos;
        double moreBytes = bytes - meanBytes;
        double moreSyncs = syncs - meanSyncs;
        double expected = Math.max(MIN_WORK_NANOS, meanNanos + nanosPerByte * moreBytes + nanosPerSync * moreSyncs);
        double ratio = Math.max(MIN_WORK_NANOS, nanos) / expected;
        surprises = rounds >= MIN_ROUNDS && Math.max(ratio, 1 / ratio) > MAX_SURPRISE ? surprises + 1 : 0;
        rounds = surprises == SURPRISES_PER_RESTART ? 1 : rounds + 1;
        double longest = MAX_SURPRISE * Math.max(expected, meanNanos);
        double moreNanos = (rounds <= MIN_ROUNDS ? nanos : Math.min(nanos, longest)) - meanNanos;
        double weight = 1.0 / Math.min(rounds, MEMORY_ROUNDS);
        meanBytes += weight * moreBytes;
        meanSyncs += weight * moreSyncs;
        meanNanos += weight * moreNanos;
        meanIdleNanos += weight * (Math.min(idleNanos, MEMORY_ROUNDS * longest) - meanIdleNanos);
        bytesBytes = (1 - weight) * (bytesBytes + weight * moreBytes * moreBytes);
        syncsSyncs = (1 - weight) * (syncsSyncs + weight * moreSyncs * moreSyncs);
        bytesSyncs = (1 - weight) * (bytesSyncs + weight * moreBytes * moreSyncs);
        bytesNanos = (1 - weight) * (bytesNanos + weight * moreBytes * moreNanos);
        syncsNanos = (1 - weight) * (syncsNanos + weight * moreSyncs * moreNanos);
        solve();
    }

    private void solve() {
        double determinant = bytesBytes * (syncsSyncs + RIDGE) - bytesSyncs * bytesSyncs;
        // Rounds that are all alike show nothing new.
        if (rounds >= MIN_ROUNDS && determinant > 1) {
            nanosPerByte = Math.max(0, (bytesNanos * (syncsSyncs + RIDGE) - syncsNanos * bytesSyncs) / determinant);
            nanosPerSync = Math.max(0, (syncsNanos * bytesBytes - bytesNanos * bytesSyncs) / determinant);
        }
    }
}
