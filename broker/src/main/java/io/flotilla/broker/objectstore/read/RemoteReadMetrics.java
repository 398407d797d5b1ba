package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Gauge;
import io.flotilla.broker.metrics.Metrics;

/** What a broker reads from the object store. Thread-safe. */
record RemoteReadMetrics(
        Counter downloadedBytes,
        Counter servedBytes,
        Counter errors,
        Counter corrupt,
        Gauge pending,
        Gauge bufferBytes) {

    /** Registers the metrics. */
    static RemoteReadMetrics in(Metrics metrics) {
        return new RemoteReadMetrics(
                metrics.counter("flotilla_remote_read_downloaded_bytes", "Bytes downloaded from the object store"),
                metrics.counter("flotilla_remote_read_served_bytes", "Bytes of downloaded batches given to readers"),
                metrics.counter("flotilla_remote_read_errors", "Downloads that failed or timed out"),
                metrics.counter("flotilla_remote_read_corruptions", "Downloads that failed their checksum"),
                metrics.gauge("flotilla_remote_reads_pending", "Downloads that are queued or running"),
                metrics.gauge("flotilla_remote_read_buffer_bytes", "Memory in use for downloaded batches"));
    }
}
