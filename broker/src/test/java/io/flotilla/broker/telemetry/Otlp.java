package io.flotilla.broker.telemetry;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/** Builds payloads with OpenTelemetry's own classes, as the Java client does. Attributes are keys and values in turn. */
final class Otlp {
    private Otlp() {}

    static Metric gauge(String name, double value, String... attributes) {
        return gauge(name, point(value, attributes));
    }

    static Metric gauge(String name, NumberDataPoint.Builder point) {
        return Metric.newBuilder()
                .setName(name)
                .setGauge(Gauge.newBuilder().addDataPoints(point))
                .build();
    }

    static Metric delta(String name, double value) {
        return sum(name, value, AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA, true);
    }

    static Metric cumulative(String name, double value) {
        return sum(name, value, AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE, true);
    }

    static Metric upDown(String name, double change) {
        return sum(name, change, AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA, false);
    }

    private static Metric sum(String name, double value, AggregationTemporality temporality, boolean monotonic) {
        return Metric.newBuilder()
                .setName(name)
                .setSum(Sum.newBuilder()
                        .setAggregationTemporality(temporality)
                        .setIsMonotonic(monotonic)
                        .addDataPoints(point(value)))
                .build();
    }

    private static NumberDataPoint.Builder point(double value, String... attributes) {
        return NumberDataPoint.newBuilder().setAsDouble(value).addAllAttributes(attributes(attributes));
    }

    private static List<KeyValue> attributes(String... texts) {
        List<KeyValue> attributes = new ArrayList<>();
        for (int i = 0; i < texts.length; i += 2) {
            attributes.add(KeyValue.newBuilder()
                    .setKey(texts[i])
                    .setValue(AnyValue.newBuilder().setStringValue(texts[i + 1]))
                    .build());
        }
        return attributes;
    }

    static byte[] payload(Metric... metrics) {
        return payload(List.of(metrics));
    }

    static byte[] payload(List<Metric> metrics, String... resource) {
        return MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .setResource(Resource.newBuilder().addAllAttributes(attributes(resource)))
                        .addScopeMetrics(ScopeMetrics.newBuilder().addAllMetrics(metrics)))
                .build()
                .toByteArray();
    }
}
