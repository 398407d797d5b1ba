package io.flotilla.broker.telemetry;

import static io.flotilla.broker.telemetry.Otlp.gauge;
import static io.flotilla.broker.telemetry.Otlp.payload;
import static io.flotilla.broker.telemetry.TelemetryFixture.INTERVAL_MS;
import static io.flotilla.wire.frame.ErrorCode.INVALID_RECORD;
import static io.flotilla.wire.frame.ErrorCode.INVALID_REQUEST;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.TELEMETRY_TOO_LARGE;
import static io.flotilla.wire.frame.ErrorCode.THROTTLING_QUOTA_EXCEEDED;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
import static io.flotilla.wire.frame.ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.telemetry.TelemetryFixture.Client;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.GetTelemetrySubscriptionsResponse;
import io.flotilla.wire.message.PushTelemetryRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;

class TelemetryRequestsTest {
    private static final byte[] ONE = payload(gauge("a", 1));
    private static final byte GZIP = 1;

    private final TelemetryFixture broker = TelemetryFixture.subscribed(
            Map.of("telemetry.max.bytes", "1000", "telemetry.max.decompressed.bytes", "25000"));

    @Test
    void withoutASubscriptionAsksForNothingAndLeavesTheWorkerAlone() {
        TelemetryFixture idle = TelemetryFixture.starting();
        idle.publish();

        Client client = idle.new Client("alice", "app");
        GetTelemetrySubscriptionsResponse response = client.get();
        client.disconnect();
        idle.loop.advance(3_600_000);

        assertThat(response.requestedMetrics()).isEmpty();
        assertThat(response.pushIntervalMs()).isEqualTo(300_000);
        assertThat(response.clientInstanceId()).isNotEqualTo(new UUID(0, 0));
        assertThat(response.acceptedCompressionTypes()).containsExactly((byte) 4, (byte) 3, (byte) 1, (byte) 2);
        assertThat(response.telemetryMaxBytes()).isEqualTo(1 << 20);
        assertThat(idle.workerTasks).isZero();
        assertThat(idle.loop.timersFired()).isZero();
    }

    @Test
    void aBrokerThatHasNotReadTheMetadataSilencesNobodyForLong() {
        TelemetryFixture starting = TelemetryFixture.starting();
        Client client = starting.new Client("alice", "app");

        assertThat(client.get().pushIntervalMs()).isEqualTo(5_000);
        assertThat(client.push(ONE)).isEqualTo(THROTTLING_QUOTA_EXCEEDED);
        starting.subscribe("all", "*", INTERVAL_MS, "");
        assertThat(client.get().requestedMetrics()).containsExactly("*");
    }

    @Test
    void joinsTheSubscriptionsThatMatch() {
        broker.unsubscribe("all");
        broker.subscribe("billing", "a.,b.", 5_000, "client_id=bill.*, client_source_port=4711");
        broker.subscribe("java", "b.,c.", 2_000, "client_software_name=apache-kafka-java,client_source_address=10.*");
        broker.subscribe("partial", "*", 100, "client_id=bill");
        broker.subscribe("slow", "d.", 3_600_000, "client_software_version=3.*");

        GetTelemetrySubscriptionsResponse billing =
                broker.connect("alice", "billing").get();
        assertThat(billing.requestedMetrics()).containsExactlyInAnyOrder("a.", "b.", "c.");
        assertThat(billing.pushIntervalMs()).isEqualTo(2_000);
        assertThat(broker.connect("alice", "bill").get().requestedMetrics()).containsExactly("*");
    }

    @Test
    void aClientMayPushToABrokerThatHasNeverSeenIt() {
        Client here = broker.subscriber("alice");
        TelemetryFixture other = TelemetryFixture.subscribed(Map.of());

        assertThat(other.new Client("alice", "app").send(here.request(ONE))).isEqualTo(NONE);
        assertThat(other.series()).containsExactly("a 1.0");
    }

    @ParameterizedTest
    @NullAndEmptySource
    void aClientWithoutTheRequestedMetricsPushesNothing(byte[] nothing) {
        Client client = broker.subscriber("alice");
        ByteBuf body = Unpooled.buffer();
        client.request(nothing).build().write(body, (short) 0);
        var read = (PushTelemetryRequest) ApiKey.PUSH_TELEMETRY.readRequest(body, (short) 0);

        assertThat(client.send(client.request(read.metrics()))).isEqualTo(NONE);
        assertThat(broker.series()).isEmpty();
        assertThat(client.push(ONE)).isEqualTo(NONE);
        assertThat(broker.series()).containsExactly("a 1.0");
    }

    @Test
    void throttlesAllButTheFirstPushAndTheLast() {
        Client client = broker.subscriber("alice");
        assertThat(client.get().errorCode()).isEqualTo(THROTTLING_QUOTA_EXCEEDED.code());
        assertThat(client.send(client.request(ONE))).isEqualTo(NONE);
        assertThat(client.send(client.request(ONE))).isEqualTo(THROTTLING_QUOTA_EXCEEDED);
        assertThat(client.push(ONE)).isEqualTo(NONE);
        assertThat(client.send(client.request(ONE).terminating(true))).isEqualTo(NONE);
        assertThat(client.push(ONE)).isEqualTo(INVALID_REQUEST);
        assertThat(broker.metric("pushes_total")).isEqualTo(3);
        assertThat(broker.metric("refused_pushes_total")).isEqualTo(2);
    }

    @Test
    void aClientMayAskAgainAtOnceAfterAChangeOrAnUnknownCodec() {
        Client client = broker.subscriber("alice");
        broker.subscribe("all", "a", INTERVAL_MS, "");

        assertThat(client.push(ONE)).isEqualTo(UNKNOWN_SUBSCRIPTION_ID);
        assertThat(client.get().requestedMetrics()).containsExactly("a");
        broker.loop.advance(INTERVAL_MS);
        assertThat(client.send(client.request(ONE).compressionType((byte) 5))).isEqualTo(UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(client.get().errorCode()).isZero();
        assertThat(client.get().errorCode()).isEqualTo(THROTTLING_QUOTA_EXCEEDED.code());
    }

    @Test
    void anInstanceEndsWithItsConnectionOrWhenTooManyFollow() {
        Client first = broker.subscriber("alice");
        Client second = broker.connect("alice", "app");
        second.instanceId = first.instanceId;
        assertThat(second.get().errorCode()).isEqualTo(THROTTLING_QUOTA_EXCEEDED.code());

        first.disconnect();
        assertThat(second.get().errorCode()).isZero();

        Client many = broker.connect("alice", "app");
        for (int i = 0; i < Instances.MAX_INSTANCES; i++) {
            many.instanceId = new UUID(1, i);
            many.get();
        }
        assertThat(second.get().errorCode()).isZero();
    }

    @Test
    void refusesReservedInstanceIds() {
        Client client = broker.subscriber("alice");
        assertThat(client.send(client.request(ONE).clientInstanceId(new UUID(0, 0))))
                .isEqualTo(INVALID_REQUEST);
        assertThat(client.send(client.request(ONE).clientInstanceId(new UUID(0, 1))))
                .isEqualTo(INVALID_REQUEST);
    }

    @Test
    void anotherUserCannotEndOrOverwriteAnInstance() {
        Client alice = broker.subscriber("alice");
        alice.push(ONE);

        broker.connect("mallory", "app")
                .send(alice.request(payload(gauge("a", 666))).terminating(true));

        assertThat(broker.scrape("kafka_client_"))
                .filteredOn(line -> line.contains("alice"))
                .singleElement()
                .asString()
                .endsWith(" 1.0");
        assertThat(alice.push(ONE)).isEqualTo(NONE);
    }

    @Test
    void aPushThatIsTooLargeDoesNotSilenceItsClient() throws IOException {
        Client client = broker.subscriber("alice");
        byte[] expanding = payload(Collections.nCopies(1_000, gauge("a", 1)));
        byte[] bomb = gzip(payload(Collections.nCopies(5_000, gauge("a", 1))));
        assertThat(bomb.length).isLessThan(1_000);

        assertThat(client.push(expanding)).isEqualTo(TELEMETRY_TOO_LARGE);
        broker.loop.advance(INTERVAL_MS);
        assertThat(client.send(client.request(bomb).compressionType(GZIP))).isEqualTo(TELEMETRY_TOO_LARGE);
        broker.loop.advance(INTERVAL_MS);
        assertThat(client.send(client.request(gzip(expanding)).compressionType(GZIP)))
                .isEqualTo(NONE);
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(out)) {
            zip.write(bytes);
        }
        return out.toByteArray();
    }

    @Test
    void corruptPushesAreReadOrRefused() {
        Client client = broker.subscriber("alice");
        assertThat(client.send(client.request(ONE).compressionType(GZIP))).isEqualTo(INVALID_RECORD);

        Random random = new Random(1);
        byte[] intact = payload(List.of(gauge("a", 1, "topic", "t"), Otlp.delta("b", 2)), "group_id", "g");
        assertThat(IntStream.range(0, 1_000).mapToObj(i -> {
                    byte[] corrupt = intact.clone();
                    corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt();
                    return client.push(corrupt);
                }))
                .containsOnly(NONE, INVALID_RECORD);
    }

    @Test
    void decodesOnTheWorkerWhereUsersTakeTurns() {
        Client alice = broker.subscriber("alice");
        List<Client> crowd = IntStream.range(0, 100)
                .mapToObj(i -> broker.subscriber("mallory"))
                .toList();

        List<CompletableFuture<?>> flood = crowd.stream()
                .<CompletableFuture<?>>map(client -> client.begin(ONE))
                .toList();
        CompletableFuture<?> push = alice.begin(ONE);

        assertThat(broker.series()).isEmpty();
        assertThat(flood).anyMatch(CompletableFuture::isCompletedExceptionally);
        broker.worker.run();
        assertThat(push).isCompleted();
    }

    @Test
    void aPushThatWaitedWhileItsSubscriptionWasDeletedIsNotStored() {
        CompletableFuture<?> push = broker.subscriber("alice").begin(ONE);

        broker.unsubscribe("all");

        assertThat(push).isCompleted();
        assertThat(broker.series()).isEmpty();
    }
}
