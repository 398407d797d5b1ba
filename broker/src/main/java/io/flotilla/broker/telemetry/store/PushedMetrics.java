package io.flotilla.broker.telemetry.store;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.telemetry.otlp.MetricsData;
import io.flotilla.broker.telemetry.otlp.Point;
import io.flotilla.broker.telemetry.store.Report.Value;
import io.flotilla.broker.telemetry.subscription.ClientIdentity;
import io.flotilla.broker.telemetry.subscription.Selection;
import io.flotilla.broker.telemetry.subscription.Subscriptions;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The latest metrics of each client instance. At a limit, the {@linkplain ClientIdentity#owner owner} who holds the most gives way, so
 * one user can fill the store but cannot keep another out. One thread changes it; any thread may call {@link #reports}.
 */
public final class PushedMetrics {
    /** How long the last push of a client that closed stays, for a scrape to find it. */
    private static final long FINAL_PUSH_LIFETIME_MS = 60_000;

    private final Limits limits;
    private final Clock clock;
    private final Counter droppedInstances;
    private final Counter droppedSeries;
    private final Counter unusableSeries;

    /** By {@link SeriesName#keyOf}. No report is empty. */
    private final Map<String, Report> reports = new ConcurrentSkipListMap<>();
    /** The sum over {@link #reports}. */
    private int series;

    public record Limits(int instances, int series, int seriesPerInstance) {}

    public PushedMetrics(Limits limits, Clock clock, Metrics metrics) {
        this.limits = limits;
        this.clock = clock;
        this.droppedInstances = metrics.counter(
                "flotilla_telemetry_dropped_instances", "Times that a limit kept out or removed a client instance");
        this.droppedSeries =
                metrics.counter("flotilla_telemetry_dropped_series", "Pushed values that exceeded a limit on series");
        this.unusableSeries = metrics.counter(
                "flotilla_telemetry_unusable_series", "Pushed values with an unusable type, name, label or number");
        metrics.gauge("flotilla_telemetry_instances", "Client instances with pushed metrics")
                .follow(() -> reports().size());
        metrics.gauge("flotilla_telemetry_series", "Series that clients have pushed")
                .follow(() -> reports().stream().mapToInt(PushedMetrics::size).sum());
    }

    public Limits limits() {
        return limits;
    }

    /** The reports that have not expired. Any thread. */
    public List<Report> reports() {
        long now = clock.nanoTime();
        return reports.values().stream()
                .filter(report -> !report.isExpired(now))
                .toList();
    }

    /** Replaces an instance's series with those of a push, and adds its deltas to their sums. */
    public void put(ClientIdentity client, Selection selection, MetricsData push, boolean terminating) {
        long now = clock.nanoTime();
        String key = SeriesName.keyOf(client);
        Report earlier = reports.get(key);
        if (earlier != null && earlier.isExpired(now)) {
            earlier = null;
        }
        droppedSeries.add(push.excess());
        unusableSeries.add(push.unusable());
        Map<SeriesName, Value> values = merge(earlier == null ? Map.of() : earlier.series(), push, selection, now);
        long lifetimeMs = terminating ? FINAL_PUSH_LIFETIME_MS : selection.lifetimeMs();
        long first = earlier == null ? now : earlier.firstNanos();
        // In place, so that a scrape never misses the instance. It may find one push more than the limits allow.
        set(key, new Report(client, values, first, now, now + TimeUnit.MILLISECONDS.toNanos(lifetimeMs)));
        if (reports.size() > limits.instances() || series > limits.series()) {
            removeExpired();
            enforceLimits(key, client.owner());
        }
    }

    private Map<SeriesName, Value> merge(
            Map<SeriesName, Value> earlier, MetricsData push, Selection selection, long now) {
        Map<SeriesName, Value> values = new LinkedHashMap<>();
        for (Point point : push.points()) {
            SeriesName name = SeriesName.of(point);
            if (name == null || values.containsKey(name) || !isCountable(point)) {
                unusableSeries.increment();
                continue;
            }
            Value before = earlier.get(name);
            double base = point.isDelta() && before != null ? before.number() : 0;
            values.put(name, new Value(base + point.value(), point.metric(), point.isDelta(), now));
        }
        long lifetime = TimeUnit.MILLISECONDS.toNanos(selection.lifetimeMs());
        earlier.forEach((name, value) -> {
            if (value.isSumOfDeltas()
                    && now - value.pushedNanos() < lifetime
                    && values.size() < limits.seriesPerInstance()) {
                values.putIfAbsent(name, value);
            }
        });
        return values;
    }

    /** A sum would keep a NaN for good, and a counter that falls reads as a restart. */
    private static boolean isCountable(Point point) {
        boolean isSum = point.isDelta() || point.isMonotonic();
        return !isSum || (Double.isFinite(point.value()) && (!point.isMonotonic() || point.value() >= 0));
    }

    /** Takes the excess from the instance that has just pushed, unless another owner holds more than its owner. */
    private void enforceLimits(String key, String owner) {
        if (reports.size() > limits.instances()) {
            String victim = newestOfGreaterOwner(owner, report -> 1);
            evict(victim == null ? key : victim);
        }
        while (series > limits.series()) {
            String victim = newestOfGreaterOwner(owner, PushedMetrics::size);
            truncate(victim == null ? key : victim);
        }
    }

    /** Returns the key of the newest instance of the owner who holds the most; null if nobody holds more than this owner. */
    private @Nullable String newestOfGreaterOwner(String owner, ToIntFunction<Report> weight) {
        Map<String, Integer> held = new TreeMap<>();
        reports.values()
                .forEach(report -> held.merge(report.client().owner(), weight.applyAsInt(report), Integer::sum));
        Map.Entry<String, Integer> greatest = Collections.max(held.entrySet(), Map.Entry.comparingByValue());
        if (greatest.getValue() <= held.getOrDefault(owner, 0)) {
            return null;
        }
        return reports.entrySet().stream()
                .filter(entry -> entry.getValue().client().owner().equals(greatest.getKey()))
                .max(Comparator.comparingLong(entry -> entry.getValue().firstNanos()))
                .orElseThrow()
                .getKey();
    }

    /** Removes as many of an instance's last series as the store has too many. */
    private void truncate(String key) {
        Report report = Objects.requireNonNull(reports.get(key));
        int keep = size(report) - (series - limits.series());
        if (keep <= 0) {
            evict(key);
            return;
        }
        Map<SeriesName, Value> kept = new LinkedHashMap<>();
        report.series().entrySet().stream().limit(keep).forEach(entry -> kept.put(entry.getKey(), entry.getValue()));
        droppedSeries.add(size(report) - keep);
        set(key, report.with(kept));
    }

    private void evict(String key) {
        droppedInstances.increment();
        remove(key);
    }

    /** Removes the series that no subscription asks for any more. */
    public void retain(Subscriptions subscriptions) {
        reports.forEach((key, report) -> {
            Selection selection = subscriptions.select(report.client());
            Map<SeriesName, Value> kept = new LinkedHashMap<>(report.series());
            kept.values().removeIf(value -> !selection.includes(value.metric()));
            set(key, report.with(kept));
        });
    }

    /** Frees the memory of the reports that {@link #reports} already leaves out. */
    public void removeExpired() {
        long now = clock.nanoTime();
        reports.forEach((key, report) -> {
            if (report.isExpired(now)) {
                remove(key);
            }
        });
    }

    private void set(String key, Report report) {
        if (report.series().isEmpty()) {
            remove(key);
        } else {
            series += size(report) - size(reports.put(key, report));
        }
    }

    private void remove(String key) {
        series -= size(reports.remove(key));
    }

    private static int size(@Nullable Report report) {
        return report == null ? 0 : report.series().size();
    }
}
