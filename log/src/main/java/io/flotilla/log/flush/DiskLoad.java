package io.flotilla.log.flush;

/**
 * What the flush rounds of a log directory have measured of its disk.
 *
 * @param bytesPerSecond how fast the disk writes, above 0; about 125 MB/s until a round shows otherwise
 * @param provenBytesPerSecond the same, but at most what some round has reached; 0 until measured
 * @param syncNanos how long a small write and its sync take; 0 until measured
 * @param busyShare the part of the last second in which a round ran, from 0 to 1. Steady small writes bring any disk near 1.
 * @param saturatedShare the part of the last second in which the disk had more work than fits a round, from 0 to 1
 */
public record DiskLoad(
        long bytesPerSecond, long provenBytesPerSecond, long syncNanos, double busyShare, double saturatedShare) {}
