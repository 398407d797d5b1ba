package io.flotilla.bench.mixed;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What one Flotilla broker's metrics say about a run.
 *
 * @param longPasses of its event loops, with over 250 ms of CPU
 * @param uncountedBytes the most direct memory that stayed outside the pools for {@link #SCRAPES_IN_A_ROW} scrapes
 * @param allocationFailures of direct memory
 * @param leaderTransfers that its balancer made
 * @param missingMetrics those that this build lacks, which count as 0
 */
record BrokerFigures(
        long longPasses,
        long uncountedBytes,
        long allocationFailures,
        long leaderTransfers,
        List<String> missingMetrics) {
    static final String LONG_PASSES = "flotilla_event_loop_long_passes_total";
    static final String LIVE_BYTES = "flotilla_memory_direct_live_bytes";
    static final String COUNTED_BYTES = "flotilla_memory_direct_counted_bytes";
    static final String ALLOCATION_FAILURES = "flotilla_memory_direct_failures_total";
    static final String LEADER_TRANSFERS = "flotilla_balancer_leader_transfers_total";
    static final List<String> METRICS =
            List.of(LONG_PASSES, LIVE_BYTES, COUNTED_BYTES, ALLOCATION_FAILURES, LEADER_TRANSFERS);

    /** The pools' counts lag by a second, so a single scrape proves nothing. */
    private static final int SCRAPES_IN_A_ROW = 3;

    /** The allocator rounds a buffer's size up by at most a quarter. */
    private static final double ROUNDING = 1.25;

    /** @param scrapes values by metric; the first scrape precedes the run, and the last follows it */
    static BrokerFigures of(List<Map<String, Double>> scrapes) {
        double uncounted = 0;
        for (int end = SCRAPES_IN_A_ROW; end <= scrapes.size(); end++) {
            double lasting = scrapes.subList(end - SCRAPES_IN_A_ROW, end).stream()
                    .mapToDouble(scrape ->
                            scrape.getOrDefault(LIVE_BYTES, 0.0) - ROUNDING * scrape.getOrDefault(COUNTED_BYTES, 0.0))
                    .min()
                    .orElseThrow();
            uncounted = Math.max(uncounted, lasting);
        }
        return new BrokerFigures(
                growth(scrapes, LONG_PASSES),
                Math.round(uncounted),
                growth(scrapes, ALLOCATION_FAILURES),
                growth(scrapes, LEADER_TRANSFERS),
                Stream.of(LONG_PASSES, LIVE_BYTES)
                        .filter(metric -> !scrapes.get(0).containsKey(metric))
                        .toList());
    }

    private static long growth(List<Map<String, Double>> scrapes, String counter) {
        return Math.round(
                scrapes.getLast().getOrDefault(counter, 0.0) - scrapes.get(0).getOrDefault(counter, 0.0));
    }
}
