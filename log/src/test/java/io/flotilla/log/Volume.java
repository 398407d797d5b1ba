package io.flotilla.log;

/**
 * A cloud volume. An I/O carries up to 256 KiB, and takes the time of its bytes or of one I/O, whichever is longer.
 *
 * @param syncMs the latency that follows a sync's last I/O
 * @param burstMs if above 0, bytes and I/Os have a token bucket each, of this depth, which hides a limit until it is reached
 */
record Volume(long bytesPerSecond, int iops, int syncMs, int burstMs) {
    static final int IO_BYTES = 256 << 10;
    static final int PARALLEL_SYNCS = 16;

    /** Seconds per byte of parallel syncs of this size, at best. */
    double secondsPerByte(double syncBytes) {
        double secondsPerSync = Math.max(Math.ceil(syncBytes / IO_BYTES) / iops, syncMs / 1e3 / PARALLEL_SYNCS);
        return Math.max(1.0 / bytesPerSecond, secondsPerSync / syncBytes);
    }
}
