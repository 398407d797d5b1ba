package io.flotilla.broker.telemetry.otlp;

import java.util.Map;

/**
 * One value that a client pushed.
 *
 * @param metric the client's name for it, such as {@code org.apache.kafka.producer.record.send.total}
 * @param isMonotonic whether it belongs to a sum that only grows
 * @param isDelta whether it is the change since the last push
 * @param attributes its own and its resource's
 */
public record Point(
        String metric, boolean isMonotonic, boolean isDelta, Map<String, String> attributes, double value) {}
