package io.flotilla.broker.metrics;

import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Sources that share a limit on their series. Earlier sources are served first. */
@NullMarked
record LimitedSeries(List<SeriesSource> sources, int limit) {
    static final LimitedSeries NONE = new LimitedSeries(List.of(), 0);

    CompletableFuture<Void> refresh() {
        return CompletableFuture.allOf(
                sources.stream().map(SeriesSource::refresh).toArray(CompletableFuture[]::new));
    }

    MetricSnapshots collect() {
        Samples samples = new Samples(
                sources.stream().flatMap(source -> source.families().stream()).toList(), limit);
        sources.forEach(source -> source.collect(samples));
        return samples.snapshots();
    }
}
