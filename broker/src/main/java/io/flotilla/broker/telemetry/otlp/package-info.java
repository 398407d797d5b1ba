/** Reads the gauges and sums of OpenTelemetry's MetricsData. The generated classes would add 2.8 MB, and build a whole push in memory before any limit applies. */
@NullMarked
package io.flotilla.broker.telemetry.otlp;

import org.jspecify.annotations.NullMarked;
