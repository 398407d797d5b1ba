package io.flotilla.console.groups;

import io.flotilla.client.groups.Group;
import io.flotilla.console.groups.Trend.Sample;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Visit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The lags that one session's pages have shown. Nothing samples in the background, so a closed console costs nothing. Thread-safe. */
final class LagHistory {
    private static final int MAX_GROUPS = 2 * Paging.SIZE;
    private static final long WINDOW_MS = 180_000;
    private static final long MIN_GAP_MS = 2_000;

    /** The least recently sampled comes first. */
    private final Map<String, Trend> trends = new LinkedHashMap<>();

    /** Adds a group's lag to the session's history, and returns its trend. */
    static Trend observe(Visit visit, Group group) {
        Long lag = group.lag();
        if (lag == null || group.lacksEnds()) {
            // A sum that lacks partitions would look like progress.
            return Trend.NONE;
        }
        return of(visit).add(group.id(), new Sample(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), lag));
    }

    static LagHistory of(Visit visit) {
        return visit.memory().keep("lags", LagHistory.class, LagHistory::new);
    }

    synchronized Trend add(String group, Sample sample) {
        List<Sample> recent = trends.getOrDefault(group, Trend.NONE).samples().stream()
                .filter(old -> sample.millis() - old.millis() <= WINDOW_MS)
                .toList();
        boolean due = recent.isEmpty()
                || sample.millis() - recent.get(recent.size() - 1).millis() >= MIN_GAP_MS;
        Trend trend = new Trend(
                due ? Stream.concat(recent.stream(), Stream.of(sample)).toList() : recent);
        trends.remove(group);
        trends.put(group, trend);
        if (trends.size() > MAX_GROUPS) {
            trends.remove(trends.keySet().iterator().next());
        }
        return trend;
    }

    /** Starts a group's trend again, after a jump that says nothing about its speed. */
    synchronized void forget(String group) {
        trends.remove(group);
    }
}
