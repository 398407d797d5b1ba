package io.flotilla.broker.telemetry.otlp;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The points of one push. Reading takes time in proportion to the input, and memory in proportion to the points that it keeps. */
public final class MetricsData {
    private static final int MAX_NAME_BYTES = 200;
    private static final int MAX_ATTRIBUTES = 12;
    /** Fits every topic name. */
    private static final int MAX_TEXT_BYTES = 255;
    /** For all keys and values of one point. */
    private static final int MAX_ATTRIBUTE_CHARS = 1_024;

    // Field numbers, from OpenTelemetry's metrics.proto, resource.proto and common.proto.
    private static final int DATA_RESOURCE_METRICS = 1;
    private static final int RESOURCE = 1;
    private static final int RESOURCE_ATTRIBUTES = 1;
    private static final int SCOPE_METRICS = 2;
    private static final int SCOPE_METRIC = 2;
    private static final int METRIC_NAME = 1;
    private static final int METRIC_GAUGE = 5;
    private static final int METRIC_SUM = 7;
    private static final int METRIC_HISTOGRAM = 9;
    private static final int METRIC_EXPONENTIAL_HISTOGRAM = 10;
    private static final int METRIC_SUMMARY = 11;
    private static final int POINTS = 1;
    private static final int SUM_TEMPORALITY = 2;
    private static final int SUM_IS_MONOTONIC = 3;
    private static final int POINT_DOUBLE = 4;
    private static final int POINT_INTEGER = 6;
    private static final int POINT_ATTRIBUTES = 7;
    private static final int ATTRIBUTE_KEY = 1;
    private static final int ATTRIBUTE_VALUE = 2;
    private static final int VALUE_TEXT = 1;
    private static final int VALUE_BOOLEAN = 2;
    private static final int VALUE_INTEGER = 3;
    private static final int VALUE_DOUBLE = 4;

    private static final int TEMPORALITY_DELTA = 1;

    private final Predicate<String> wanted;
    private final int maxPoints;
    private final List<Point> points = new ArrayList<>();
    private int excess;
    private int unusable;

    private MetricsData(Predicate<String> wanted, int maxPoints) {
        this.wanted = wanted;
        this.maxPoints = maxPoints;
    }

    /**
     * Reads the metrics whose names are wanted, and skips the others.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static MetricsData read(ByteBuf bytes, Predicate<String> wanted, int maxPoints) {
        MetricsData data = new MetricsData(wanted, maxPoints);
        Fields fields = new Fields(bytes, bytes.readerIndex(), bytes.writerIndex());
        while (fields.next(DATA_RESOURCE_METRICS)) {
            data.readResourceMetrics(fields.message());
        }
        return data;
    }

    public List<Point> points() {
        return points;
    }

    /** How many points came after the limit was reached. */
    public int excess() {
        return excess;
    }

    /** How many points were of another type than gauge or sum, had no value, or had too long a name or attributes. */
    public int unusable() {
        return unusable;
    }

    private void readResourceMetrics(Fields fields) {
        Map<String, String> shared = new LinkedHashMap<>();
        boolean usable = !fields.next(RESOURCE) || readAttributes(fields.message(), RESOURCE_ATTRIBUTES, shared);
        fields.rewind();
        while (fields.next(SCOPE_METRICS)) {
            Fields scope = fields.message();
            while (scope.next(SCOPE_METRIC)) {
                readMetric(scope.message(), usable ? shared : null);
            }
        }
    }

    /** @param shared the resource's attributes; null if they are unusable */
    private void readMetric(Fields metric, @Nullable Map<String, String> shared) {
        String name = metric.next(METRIC_NAME) ? metric.text(MAX_NAME_BYTES) : null;
        if (name != null && !wanted.test(name)) {
            return;
        }
        metric.rewind();
        while (metric.next()) {
            switch (metric.number()) {
                case METRIC_GAUGE, METRIC_SUM -> {
                    if (name == null || name.isEmpty() || shared == null) {
                        skipPoints(metric.message());
                    } else {
                        readPoints(metric.message(), name, metric.number() == METRIC_SUM, shared);
                    }
                }
                case METRIC_HISTOGRAM, METRIC_EXPONENTIAL_HISTOGRAM, METRIC_SUMMARY -> skipPoints(metric.message());
                default -> {}
            }
        }
    }

    private void skipPoints(Fields data) {
        while (data.next(POINTS)) {
            unusable++;
        }
    }

    private void readPoints(Fields data, String name, boolean isSum, Map<String, String> shared) {
        boolean isDelta = isSum && data.next(SUM_TEMPORALITY) && data.varint() == TEMPORALITY_DELTA;
        data.rewind();
        boolean isMonotonic = isSum && data.next(SUM_IS_MONOTONIC) && data.varint() != 0;
        data.rewind();
        while (data.next(POINTS)) {
            if (points.size() == maxPoints) {
                excess++;
                continue;
            }
            Fields point = data.message();
            Double value = readValue(point);
            point.rewind();
            Map<String, String> attributes = value == null ? Map.of() : new LinkedHashMap<>(shared);
            if (value != null && readAttributes(point, POINT_ATTRIBUTES, attributes)) {
                points.add(new Point(name, isMonotonic, isDelta, attributes, value));
            } else {
                unusable++;
            }
        }
    }

    private static @Nullable Double readValue(Fields point) {
        while (point.next()) {
            if (point.number() == POINT_DOUBLE) {
                return point.float64();
            } else if (point.number() == POINT_INTEGER) {
                return (double) point.fixed64();
            }
        }
        return null;
    }

    /** Adds the attributes in the fields of one number. Returns false if one is unusable, or they exceed a limit. */
    private static boolean readAttributes(Fields owner, int number, Map<String, String> attributes) {
        while (owner.next(number)) {
            Fields attribute = owner.message();
            String key = attribute.next(ATTRIBUTE_KEY) ? attribute.text(MAX_TEXT_BYTES) : null;
            attribute.rewind();
            String value = attribute.next(ATTRIBUTE_VALUE) ? readScalar(attribute.message()) : "";
            if (key == null || value == null) {
                return false;
            }
            attributes.put(key, value);
            if (attributes.size() > MAX_ATTRIBUTES) {
                return false;
            }
        }
        int chars = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            chars += attribute.getKey().length() + attribute.getValue().length();
        }
        return chars <= MAX_ATTRIBUTE_CHARS;
    }

    /** Returns null for a long text, a list, a map or bytes. */
    private static @Nullable String readScalar(Fields value) {
        if (!value.next()) {
            return "";
        }
        return switch (value.number()) {
            case VALUE_TEXT -> value.text(MAX_TEXT_BYTES);
            case VALUE_BOOLEAN -> Boolean.toString(value.varint() != 0);
            case VALUE_INTEGER -> Long.toString(value.varint());
            case VALUE_DOUBLE -> Double.toString(value.float64());
            default -> null;
        };
    }
}
