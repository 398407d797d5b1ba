package io.flotilla.broker.clock;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;

/**
 * The clocks of several brokers at one moment.
 *
 * @param readings this broker's and those of the peers that answer
 * @param brokers the cluster's size, dead brokers included
 */
record ClockComparison(List<ClockReading> readings, int brokers) {
    /** Clocks agree up to this difference. It is far above the error of a reading, and far below usual retention times. */
    static final long TOLERANCE_MS = 10_000;

    /** A clock may be this far behind a stored timestamp and still be right: the clock that wrote it may have been fast. */
    private static final long STORED_TOLERANCE_MS = 3_600_000;

    /** Clocks without NTP drift apart by seconds or minutes. Up to this difference, they still show a common jump. */
    private static final long MAX_DRIFT_MS = 3_600_000;

    /** Kerberos refuses a clock that is further off, and S3 soon after. */
    private static final long HARMLESS_SKEW_MS = 300_000;

    static boolean agree(long oneMs, long otherMs) {
        return Math.abs(oneMs - otherMs) <= TOLERANCE_MS;
    }

    /** The median of the system clocks, if more than half of the brokers agree with it. */
    OptionalLong majorityMs() {
        long medianMs =
                readings.stream().mapToLong(ClockReading::systemMs).sorted().toArray()[(readings.size() - 1) / 2];
        long agreeing = readings.stream()
                .filter(reading -> agree(reading.systemMs(), medianMs))
                .count();
        return 2 * agreeing > brokers ? OptionalLong.of(medianMs) : OptionalLong.empty();
    }

    /**
     * The system clock nearest to this time, if all clocks have left it in the same direction and are close to each other. So one right
     * clock keeps the time. So does a minority of the brokers, whatever its clocks show.
     */
    OptionalLong movedTogetherFrom(long clusterMs) {
        LongSummaryStatistics clocks =
                readings.stream().mapToLong(ClockReading::systemMs).summaryStatistics();
        long nearestMs = Math.max(clocks.getMin(), Math.min(clusterMs, clocks.getMax()));
        boolean areClose = clocks.getMax() - clocks.getMin() <= MAX_DRIFT_MS;
        return !agree(nearestMs, clusterMs) && areClose && 2 * readings.size() > brokers
                ? OptionalLong.of(nearestMs)
                : OptionalLong.empty();
    }

    /**
     * Whether this system clock is the odd one out, so that the other brokers should lead. Never for more than half of the brokers,
     * because the rest would get all the load. Without a majority, a small difference does not show which clock is wrong.
     */
    boolean isOutlier(long systemMs, long clusterMs) {
        long disagreeing = readings.stream()
                .filter(reading -> !agree(reading.systemMs(), clusterMs))
                .count();
        long limitMs = majorityMs().isPresent() ? TOLERANCE_MS : HARMLESS_SKEW_MS;
        return Math.abs(systemMs - clusterMs) > limitMs && 2 * disagreeing <= brokers;
    }

    /** The time that a broker has kept from an earlier majority. */
    OptionalLong confirmedMs() {
        return readings.stream()
                .filter(ClockReading::confirmed)
                .mapToLong(ClockReading::steadyMs)
                .min();
    }

    /** The earliest time, which deletes least, among those that the stored timestamps do not prove wrong. */
    long cautiousMs() {
        long storedMs =
                readings.stream().mapToLong(ClockReading::storedMs).max().orElseThrow();
        List<Long> times =
                readings.stream().map(ClockReading::steadyMs).sorted().toList();
        return times.stream()
                .filter(ms -> ms >= storedMs - STORED_TOLERANCE_MS)
                .findFirst()
                .orElse(times.get(0));
    }

    /** A system clock that has left this time without a jump, so that its broker still trusts it. */
    OptionalLong driftedFrom(long nowMs) {
        return readings.stream()
                .filter(reading -> reading.confirmed() && agree(reading.systemMs(), reading.steadyMs()))
                .mapToLong(ClockReading::systemMs)
                .filter(ms -> !agree(ms, nowMs))
                .findFirst();
    }
}
