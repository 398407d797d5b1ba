package io.flotilla.broker.metrics;

import io.flotilla.wire.frame.ErrorCode;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The metrics of a broker; {@code docs/reference/metrics.md} explains each name. The fields are those of the core; a component registers
 * its own through {@link #counter} and {@link #gauge}. Thread-safe.
 *
 * <p>None has exemplars: the text format leaves them out, and to sample them each counter would wake a timer thread.
 */
public final class Metrics {
    /** Upper bounds of the buckets of every duration, in seconds. */
    private static final double[] SECONDS = {
        0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10
    };

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private final Map<String, Supplier<Map<String, Double>>> labelledGauges = new ConcurrentHashMap<>();
    private final Map<String, Gauge> gauges = new ConcurrentHashMap<>();
    private final PrometheusTextFormatWriter writer =
            PrometheusTextFormatWriter.builder().build();

    private volatile LimitedSeries series = LimitedSeries.NONE;
    private volatile Appendix appendix = out -> {};

    private final Histogram requestSeconds = histogram(
            "flotilla_request_seconds", "Time from a request's arrival to its response being ready, by API", "api");
    private final Histogram syncSeconds =
            histogram("flotilla_log_sync_seconds", "Duration of fdatasync, by log directory", "directory");
    private final io.prometheus.metrics.core.metrics.Counter responseErrors =
            io.prometheus.metrics.core.metrics.Counter.builder()
                    .name("flotilla_response_errors")
                    .help("Error codes in responses, by API and error")
                    .labelNames("api", "error")
                    .withoutExemplars()
                    .register(registry);
    private final io.prometheus.metrics.core.metrics.Counter requestErrors =
            byApi("flotilla_request_errors", "Requests that ended in an error as a whole, by API");
    private final io.prometheus.metrics.core.metrics.Counter requestBytes =
            byApi("flotilla_request_bytes", "Bytes received in requests, by API");
    private final io.prometheus.metrics.core.metrics.Counter responseBytes =
            byApi("flotilla_response_bytes", "Bytes sent in responses, by API");
    private final io.prometheus.metrics.core.metrics.Counter rackFetchedBytes =
            io.prometheus.metrics.core.metrics.Counter.builder()
                    .name("flotilla_rack_fetched_bytes")
                    .help(
                            "Bytes of records that consumers fetched within their rack, across racks, or without a client.rack")
                    .labelNames("locality")
                    .withoutExemplars()
                    .register(registry);

    private final Histogram commitSeconds =
            histogram("flotilla_commit_seconds", "Time from a leader's append of a batch to its commit");

    /** Time from a leader's append of a batch to its commit. */
    public final Timing commits = new Timing(commitSeconds);

    /** Time that a task waits for an event loop. */
    public final Timing loopDelays =
            new Timing(histogram("flotilla_event_loop_delay_seconds", "Time that a task waits for an event loop"));

    /** Bytes of requests that are kept in memory until they are answered. */
    public final Gauge requestBytesInFlight =
            gauge("flotilla_request_in_flight_bytes", "Bytes of requests kept in memory until they are answered");

    /** Accepted connections open now. */
    public final Gauge connections = gauge("flotilla_connections", "Accepted connections open now");

    /** Connections accepted. */
    public final Counter connectionsAccepted = counter("flotilla_connections_accepted", "Connections accepted");

    /** Connections refused because too many were open. */
    public final Counter connectionsRefused =
            counter("flotilla_connections_refused", "Connections refused because too many were open");

    /** Memory of connections that have not authenticated. */
    public final Gauge unauthenticatedBytes =
            gauge("flotilla_unauthenticated_bytes", "Memory held by connections that have not authenticated");

    /** Connections closed for a deadline or for memory before they authenticated. */
    public final Counter unauthenticatedDropped = counter(
            "flotilla_unauthenticated_dropped", "Connections closed for time or memory before they authenticated");

    /** Other brokers this one can send to now. */
    public final Gauge peersConnected = gauge("flotilla_peers_connected", "Other brokers this one can send to now");

    /** Frames to other brokers that were dropped: the link was down or full. */
    public final Counter peerFramesDropped =
            counter("flotilla_peer_frames_dropped", "Frames to other brokers dropped: the link was down or full");

    /** Bytes of frames sent to other brokers. */
    public final Counter peerBytesSent = counter("flotilla_peer_sent_bytes", "Bytes of frames sent to other brokers");

    /** Bytes of frames received from other brokers. */
    public final Counter peerBytesReceived =
            counter("flotilla_peer_received_bytes", "Bytes of frames received from other brokers");

    /** Places in stored records found damaged. */
    public final Counter damageFound =
            counter("flotilla_log_damage_found", "Corrupt ranges found by reads, scrubs or startup");

    /** Places in stored records repaired from other replicas. */
    public final Counter damageRepaired =
            counter("flotilla_log_damage_repaired", "Corrupt ranges repaired from other replicas");

    /** Bytes read to check and compare replicas. */
    public final Counter scrubbedBytes = counter(
            "flotilla_log_scrubbed_bytes", "Bytes of replicas led here that were read to check and compare them");

    /** Ranges that differ between replicas though each is sound. */
    public final Counter replicaDifferences = counter(
            "flotilla_log_replica_differences",
            "Ranges of records that differ between replicas although their checksums are valid");

    /** Bytes of batches that compaction has read. */
    public final Counter cleanerReadBytes =
            counter("flotilla_cleaner_read_bytes", "Bytes of batches that compaction has read");

    /** Bytes of batches that compaction has written. */
    public final Counter cleanerWrittenBytes =
            counter("flotilla_cleaner_written_bytes", "Bytes of batches that compaction has written");

    /** When a compaction was last completed, in seconds since the epoch; 0 before the first. */
    public final Gauge cleanerLastSeconds = gauge(
            "flotilla_cleaner_last_completed_seconds",
            "When a compaction was last completed, in seconds since the epoch; 0 before the first");

    /** The largest share of a partition here that was not compacted yet, in percent, when the cleaner last looked. */
    public final Gauge cleanerMaxDirtyPercent = gauge(
            "flotilla_cleaner_max_dirty_percent",
            "The largest share of a partition that was not compacted yet, in percent, when the cleaner last looked");

    /** The longest time for which a partition has been due for compaction without the cleaner gaining on it, in seconds. */
    public final Gauge cleanerLagSeconds = gauge(
            "flotilla_cleaner_lag_seconds",
            "The longest time for which a partition has been due for compaction without the cleaner gaining on it");

    /** Partitions whose compaction failed, or waits for a repair. */
    public final Gauge cleanerUncleanable = gauge(
            "flotilla_cleaner_uncleanable_partitions", "Partitions whose compaction failed, or waits for a repair");

    public final MemoryMetrics memory = new MemoryMetrics(registry);

    public Metrics() {
        JvmMetrics.register(registry);
        registry.register((MultiCollector) () -> series.collect());
    }

    /** The handles for one API, by its name in the protocol's documentation. */
    public ApiMetrics api(String name) {
        return new ApiMetrics(
                new Timing(requestSeconds.labelValues(name)),
                new Counter(requestErrors.labelValues(name)),
                new Counter(requestBytes.labelValues(name)),
                new Counter(responseBytes.labelValues(name)),
                code -> responseErrors
                        .labelValues(name, ErrorCode.of((short) code).name())
                        .inc());
    }

    /** The durations of fdatasync in one log directory. */
    public Timing syncs(String directory) {
        return new Timing(syncSeconds.labelValues(directory));
    }

    /** Returns the count in each bucket of {@link #commits}, by the bucket's upper bound in seconds. */
    public SortedMap<Double, Long> commitBuckets() {
        SortedMap<Double, Long> buckets = new TreeMap<>();
        commitSeconds
                .collect()
                .getDataPoints()
                .forEach(point -> point.getClassicBuckets()
                        .forEach(bucket -> buckets.put(bucket.getUpperBound(), bucket.getCount())));
        return buckets;
    }

    /** Sets the sources of series that come and go. A scrape has at most {@code limit} of them; earlier sources go first. */
    public void series(List<SeriesSource> sources, int limit) {
        series = new LimitedSeries(sources, limit);
    }

    /** Series in the text format, whose names no registered metric can have. Called on the thread that scrapes. */
    @FunctionalInterface
    public interface Appendix {
        void write(OutputStream out) throws IOException;
    }

    /** Sets what follows the registered metrics in each scrape. */
    public void append(Appendix text) {
        appendix = text;
    }

    /** Starts the measurements that a scrape cannot make itself, and completes when they are done. */
    public CompletableFuture<Void> refresh() {
        return series.refresh();
    }

    /** Returns what counts the bytes that consumers fetch with one locality. Counting takes no lock. */
    public LongConsumer rackFetchedBytes(String locality) {
        return rackFetchedBytes.labelValues(locality)::inc;
    }

    /** Writes the current values in the Prometheus text format. */
    public void write(OutputStream out) throws IOException {
        writer.write(out, snapshots(), io.prometheus.metrics.config.EscapingScheme.DEFAULT);
        appendix.write(out);
    }

    MetricSnapshots snapshots() {
        return registry.scrape();
    }

    private Histogram histogram(String name, String help, String... labels) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .labelNames(labels)
                .classicOnly()
                .classicUpperBounds(SECONDS)
                .withoutExemplars()
                .register(registry);
    }

    private io.prometheus.metrics.core.metrics.Counter byApi(String name, String help) {
        return io.prometheus.metrics.core.metrics.Counter.builder()
                .name(name)
                .help(help)
                .labelNames("api")
                .withoutExemplars()
                .register(registry);
    }

    /** The counter of this name, without its {@code _total}; the first call registers it. */
    public Counter counter(String name, String help) {
        return counters.computeIfAbsent(name, absent -> newCounter(name, help));
    }

    /** The gauge of this name; the first call registers it. */
    public Gauge gauge(String name, String help) {
        return gauges.computeIfAbsent(name, absent -> newGauge(name, help));
    }

    /** Reports a value for each value of a label. The source is called from the endpoint's thread, and replaces an earlier one. */
    public void labelledGauge(String name, String help, String label, Supplier<Map<String, Double>> source) {
        if (labelledGauges.put(name, source) == null) {
            GaugeWithCallback.builder()
                    .name(name)
                    .help(help)
                    .labelNames(label)
                    .callback(samples -> labelledGauges
                            .getOrDefault(name, source)
                            .get()
                            .forEach((key, value) -> samples.call(value, key)))
                    .register(registry);
        }
    }

    private Counter newCounter(String name, String help) {
        return new Counter(io.prometheus.metrics.core.metrics.Counter.builder()
                .name(name)
                .help(help)
                .withoutExemplars()
                .register(registry));
    }

    private Gauge newGauge(String name, String help) {
        Gauge gauge = new Gauge();
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(gauge.value()))
                .register(registry);
        return gauge;
    }
}
