package io.flotilla.broker.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The series of {@link Family families} in one scrape. It keeps them by priority and then in order, up to a limit, and counts the rest. Not thread-safe. */
@NullMarked
public final class Samples {
    /** Fits every topic name. A group id may have 32 kB, which each of its series would repeat. */
    private static final int MAX_LABEL_LENGTH = 255;

    /** Which series a full scrape keeps, the most important first. */
    public enum Priority {
        ACTIVE,
        IDLE,
        PARTITION,
        PARTITION_LAG
    }

    private record Sample(Labels labels, long value) {}

    private record Candidate(List<Sample> family, Sample sample) {}

    /** No list is longer than the limit. */
    private final Map<Priority, List<Candidate>> candidates = new EnumMap<>(Priority.class);

    private final Map<Family, List<Sample>> families = new LinkedHashMap<>();
    private final int limit;
    private int added;

    Samples(List<Family> declared, int limit) {
        declared.forEach(family -> families.put(family, new ArrayList<>()));
        this.limit = limit;
    }

    /** Adds a series, with the values of the family's labels in their order. Each series may be added once. */
    public void add(Family family, long value, String... labels) {
        add(Priority.ACTIVE, family, value, labels);
    }

    /** Adds a series that gives way to those of a higher priority. */
    public void add(Priority priority, Family family, long value, String... labels) {
        List<Sample> samples = families.get(family);
        if (samples == null) {
            throw new IllegalArgumentException(family.name() + " is not declared");
        }
        added++;
        List<Candidate> peers = candidates.computeIfAbsent(priority, first -> new ArrayList<>());
        if (peers.size() < limit && !isTooLong(labels)) {
            peers.add(new Candidate(
                    samples, new Sample(Labels.of(family.labels().toArray(String[]::new), labels), value)));
        }
    }

    /** Counts series that their source left out, because they lie beyond the limit. */
    public void drop(int series) {
        added += series;
    }

    /** Returns the most series that the scrape keeps. */
    public int limit() {
        return limit;
    }

    private static boolean isTooLong(String[] labels) {
        for (String label : labels) {
            if (label.length() > MAX_LABEL_LENGTH) {
                return true;
            }
        }
        return false;
    }

    MetricSnapshots snapshots() {
        List<Candidate> kept =
                candidates.values().stream().flatMap(List::stream).limit(limit).toList();
        kept.forEach(candidate -> candidate.family().add(candidate.sample()));
        int dropped = added - kept.size();
        List<MetricSnapshot> snapshots = new ArrayList<>();
        families.forEach((family, samples) -> snapshots.add(snapshot(family, samples)));
        snapshots.add(snapshot(
                Family.gauge(
                        "flotilla_metrics_dropped_series", "Series left out of this scrape; see metrics.max.series"),
                List.of(new Sample(Labels.EMPTY, dropped))));
        return new MetricSnapshots(snapshots);
    }

    private static MetricSnapshot snapshot(Family family, List<Sample> samples) {
        MetricMetadata metadata = new MetricMetadata(family.name(), family.help());
        if (family.isCounter()) {
            return new CounterSnapshot(
                    metadata,
                    samples.stream()
                            .map(sample ->
                                    new CounterDataPointSnapshot((double) sample.value(), sample.labels(), null, 0))
                            .toList());
        }
        return new GaugeSnapshot(
                metadata,
                samples.stream()
                        .map(sample -> new GaugeDataPointSnapshot((double) sample.value(), sample.labels(), null))
                        .toList());
    }
}
