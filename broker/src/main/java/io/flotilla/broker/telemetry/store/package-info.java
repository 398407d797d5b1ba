/** Keeps the metrics that clients push, within limits, and writes them for Prometheus. */
@NullMarked
package io.flotilla.broker.telemetry.store;

import org.jspecify.annotations.NullMarked;
