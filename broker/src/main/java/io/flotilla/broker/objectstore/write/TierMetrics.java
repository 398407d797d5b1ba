package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Gauge;
import io.flotilla.broker.metrics.Metrics;

/** The metrics of uploads and deletions. Thread-safe. */
public final class TierMetrics {
    final Counter uploadedBytes;
    final Counter uploadedObjects;
    final Counter mergedObjects;
    final Counter deletedObjects;
    final Counter lostObjects;
    final Counter errors;
    final Gauge reachable;
    final Gauge lagBytes;
    final Gauge lagSeconds;
    final Gauge storedBytes;

    public TierMetrics(Metrics metrics) {
        uploadedBytes = metrics.counter("flotilla_remote_uploaded_bytes", "Bytes uploaded to the object store");
        uploadedObjects = metrics.counter("flotilla_remote_uploaded_objects", "Objects uploaded to the object store");
        mergedObjects = metrics.counter("flotilla_remote_merged_objects", "Small objects that merges have replaced");
        deletedObjects = metrics.counter("flotilla_remote_deleted_objects", "Objects deleted from the object store");
        lostObjects = metrics.counter(
                "flotilla_remote_lost_objects", "Saved objects that this broker found missing or corrupt");
        errors = metrics.counter("flotilla_remote_write_errors", "Failed uploads, deletions and listings of objects");
        reachable = metrics.gauge(
                "flotilla_remote_store_reachable", "1 if the last upload, deletion or listing of objects succeeded");
        lagBytes = metrics.gauge(
                "flotilla_remote_upload_lag_bytes", "Bytes that wait for their upload in partitions led here");
        lagSeconds = metrics.gauge(
                "flotilla_remote_upload_lag_seconds", "The longest that a partition led here has waited for an upload");
        storedBytes = metrics.gauge("flotilla_remote_stored_bytes", "Bytes of the objects of partitions led here");
    }
}
