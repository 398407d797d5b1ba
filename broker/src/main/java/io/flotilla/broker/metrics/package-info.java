/**
 * Metrics and health. The only package that knows the metrics library; the rest of the broker holds the typed handles
 * of {@link io.flotilla.broker.metrics.Metrics}. The broker never reads a metric back to make a decision.
 */
package io.flotilla.broker.metrics;
