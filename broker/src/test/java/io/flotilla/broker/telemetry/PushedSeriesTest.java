package io.flotilla.broker.telemetry;

import static io.flotilla.broker.telemetry.Otlp.cumulative;
import static io.flotilla.broker.telemetry.Otlp.delta;
import static io.flotilla.broker.telemetry.Otlp.gauge;
import static io.flotilla.broker.telemetry.Otlp.payload;
import static io.flotilla.broker.telemetry.Otlp.upDown;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.telemetry.TelemetryFixture.Client;
import io.flotilla.wire.text.Uuids;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Histogram;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.junit.jupiter.api.Test;

class PushedSeriesTest {
    private final TelemetryFixture broker = TelemetryFixture.subscribed(Map.of(
            "telemetry.max.instances", "4", "telemetry.max.series", "30", "telemetry.max.series.per.instance", "20"));
    private final Client client = broker.subscriber("alice");

    @Test
    void namesASeriesAfterItsMetricClientAndAttributes() {
        client.push(payload(
                List.of(gauge("org.apache.kafka.consumer.records.lag", 7, "topic", "orders", "node.id", "1")),
                "group_id",
                "billing",
                "group_member_id",
                "m-1"));

        assertThat(broker.scrape("kafka_client_"))
                .containsExactly("kafka_client_consumer_records_lag{client_id=\"app\",client_instance_id=\""
                        + Uuids.text(client.instanceId)
                        + "\",user=\"alice\",group_id=\"billing\",node_id=\"1\",topic=\"orders\"} 7.0");
    }

    @Test
    void addsUpDeltasAndReplacesEverythingElse() {
        client.push(payload(delta("d", 2), cumulative("c.total", 5), upDown("u", 3), gauge("g", 1), gauge("gone", 1)));
        client.push(payload(
                delta("d", 3),
                cumulative("c.total", 6),
                upDown("u", -4),
                gauge("g", NumberDataPoint.newBuilder().setAsInt(-9))));

        assertThat(broker.series()).containsExactly("c_total 6.0", "d_total 5.0", "g -9.0", "u -1.0");
        assertThat(broker.scrape("# TYPE kafka_client_"))
                .extracting(line -> line.replaceFirst(".* ", ""))
                .containsExactly("counter", "counter", "gauge", "gauge");
    }

    @Test
    void aSumOutlastsBadDeltasOmissionsAndChangesOfSubscriptions() {
        client.push(payload(delta("d", 2)));
        client.push(payload(delta("d", Double.NaN)));
        client.push(payload(delta("d", -1)));
        client.push(payload(gauge("g", 1)));
        broker.subscribe("more", "x", 500, "");
        client.get();
        client.push(payload(delta("d", 1)));
        assertThat(broker.series()).containsExactly("d_total 3.0");

        IntStream.range(0, 60).forEach(i -> client.push(payload(gauge("g", 1))));
        assertThat(broker.series()).containsExactly("g 1.0");
    }

    @Test
    void aClientCannotForgeOrBreakSeries() {
        client.push(payload(
                gauge("x", Double.POSITIVE_INFINITY, "user", "root", "__name__", "up", "1", "é"),
                gauge("x_total", Double.NaN),
                delta("x", 1),
                gauge("y 1\nflotilla_connections", 2, "k", "\"} 1\n\\"),
                gauge("Dup", 1, "empty", ""),
                gauge("dup", 2),
                gauge("clash", 1, "a.b", "1", "a-b", "2"),
                gauge("n".repeat(201), 1),
                gauge("long", 1, "k", "v".repeat(256)),
                gauge("no.value", NumberDataPoint.newBuilder()),
                Metric.newBuilder()
                        .setName("h")
                        .setHistogram(Histogram.newBuilder().addDataPoints(HistogramDataPoint.newBuilder()))
                        .build()));

        assertThat(broker.series())
                .containsExactly(
                        "dup 1.0",
                        "x{attribute_1=\"é\",attribute___name__=\"up\",attribute_user=\"root\"} +Inf",
                        "x_total 1.0",
                        "x_total_value NaN",
                        "y_1_flotilla_connections{k=\"\\\"} 1\uFFFD\\\\\"} 2.0");
        assertThat(broker.metric("unusable_series_total")).isEqualTo(6);
    }

    @Test
    void keepsOnlyWhatASubscriptionAsksFor() {
        client.push(payload(gauge("a.x", 1), gauge("b.x", 1)));
        broker.subscribe("all", "a.", 1_000, "");
        assertThat(broker.series()).containsExactly("a_x 1.0");

        broker.unsubscribe("all");
        assertThat(broker.series()).isEmpty();

        client.get();
        assertThat(client.push(payload(gauge("a.x", 1)))).isEqualTo(NONE);
        assertThat(broker.series()).isEmpty();
    }

    @Test
    void seriesExpireAfterThreeIntervalsOrAMinuteAfterTheLastPush() {
        broker.subscribe("all", "*", 100_000, "");
        Client silent = broker.subscriber("bob");
        Client closing = broker.subscriber("carol");
        silent.send(silent.request(payload(gauge("silent", 1))));
        closing.send(closing.request(payload(gauge("closing", 1))).terminating(true));
        closing.disconnect();

        broker.loop.advance(59_000);
        assertThat(broker.series()).hasSize(2);
        broker.loop.advance(240_000);
        assertThat(broker.series()).containsExactly("silent 1.0");
        broker.loop.advance(1_000);
        assertThat(broker.series()).isEmpty();
        assertThat(broker.metric("instances")).isZero();
    }

    @Test
    void oneUserCannotTakeAllInstances() {
        IntStream.range(0, 6).forEach(i -> broker.subscriber("mallory").push(gauges(1)));
        assertThat(seriesOf("mallory")).isEqualTo(4);
        assertThat(broker.metric("dropped_instances_total")).isEqualTo(2);

        IntStream.range(0, 3).forEach(i -> broker.subscriber("alice").push(gauges(1)));
        broker.subscriber("mallory").push(gauges(1));

        assertThat(seriesOf("alice")).isEqualTo(2);
        assertThat(seriesOf("mallory")).isEqualTo(2);
    }

    @Test
    void oneUserCannotTakeAllSeries() {
        Client first = broker.subscriber("mallory");
        Client second = broker.subscriber("mallory");
        first.push(gauges(25));
        second.push(gauges(20));
        assertThat(seriesOf("mallory")).isEqualTo(30);
        assertThat(broker.metric("dropped_series_total")).isEqualTo(15);

        client.push(gauges(12));
        first.push(gauges(20));
        second.push(gauges(20));

        assertThat(seriesOf("alice")).isEqualTo(12);
        assertThat(broker.metric("series")).isEqualTo(30);
    }

    private static byte[] gauges(int count) {
        return payload(
                IntStream.range(0, count).mapToObj(i -> gauge("g" + i, i)).toList());
    }

    private long seriesOf(String user) {
        return broker.scrape("kafka_client_").stream()
                .filter(line -> line.contains(user))
                .count();
    }
}
