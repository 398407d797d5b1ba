package io.flotilla.registry.api;

import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;

/** The metrics of the REST API. */
public record RequestCounts(Counter requests, Counter refused, Counter failed) {
    /** Registers them. */
    public RequestCounts(Metrics metrics) {
        this(
                metrics.counter("flotilla_registry_requests", "Requests that the schema registry answered"),
                metrics.counter("flotilla_registry_requests_refused", "Those with a status from 400 to 499"),
                metrics.counter("flotilla_registry_requests_failed", "Those with a status of 500 or more"));
    }

    void count(int status) {
        requests.increment();
        if (status >= 400) {
            (status >= 500 ? failed : refused).increment();
        }
    }
}
