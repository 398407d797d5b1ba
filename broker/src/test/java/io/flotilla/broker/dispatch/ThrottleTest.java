package io.flotilla.broker.dispatch;

import static io.flotilla.broker.quota.QuotaEntity.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.flotilla.broker.clients.RackTraffic;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.clients.UserTraffic;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.HeartbeatResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Quotas in the dispatcher, in virtual time, against clients that ignore the throttle time. */
class ThrottleTest {
    private static final QuotaEntity ANY_CLIENT = new QuotaEntity(null, DEFAULT, null);
    private static final int RATE = 100_000;
    private static final int SECONDS = 30;
    private static final int STEP_MS = 5;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final TestLoop loop = new TestLoop();
    /** How far handlers have moved the clock ahead of the loop's timers by working. */
    private long workedNanos;

    private final Clock clock = new Clock() {
        @Override
        public long millis() {
            return loop.millis();
        }

        @Override
        public long nanoTime() {
            return loop.nanoTime() + workedNanos;
        }
    };
    private final long startNanos = clock.nanoTime();
    private final TestQuotas test = new TestQuotas(clock);
    private final List<TestConnection> connections = new ArrayList<>();
    private long servedBytes;
    private int batchBytes = 10_000;
    private long fetchNanos;

    private final TopicUsage usage =
            new TopicUsage(clock, topicId -> true, new UserTraffic(0), new RackTraffic(null, new Metrics()));
    private final Dispatcher dispatcher = new Dispatcher(
            new HandlerTable(
                    List.of(
                            new Immediate(ApiKey.PRODUCE, (context, request) -> produced((ProduceRequest) request)),
                            new Immediate(ApiKey.FETCH, (context, request) -> fetched(context)),
                            new Immediate(ApiKey.HEARTBEAT, (context, request) -> worked())),
                    Optional::empty,
                    clock,
                    test.metrics),
            RequestLimits.of(MemoryPlan.fixed(() -> 0)),
            null,
            test.quotas,
            usage,
            null,
            loop,
            clock,
            test.metrics);

    private record Immediate(ApiKey api, BiFunction<RequestContext, ApiMessage, ApiMessage> answer)
            implements Handler<ApiMessage, ApiMessage> {
        @Override
        public CompletableFuture<ApiMessage> handle(RequestContext context, ApiMessage request) {
            return CompletableFuture.completedFuture(answer.apply(context, request));
        }

        @Override
        public ApiMessage error(RequestContext context, ApiMessage request, ErrorCode error, String message) {
            throw new AssertionError(message);
        }
    }

    private ApiMessage produced(ProduceRequest request) {
        servedBytes += batchBytes;
        return request.acks() == 0 ? null : ProduceResponse.builder().build();
    }

    /** Like the real handler: as many batches as the quota allows, and at least one unless it allows nothing. */
    private ApiMessage fetched(RequestContext context) {
        int allowed = Math.min(
                1 << 20, test.quotas.fetchBytes(context.principal(), context.clientId(), context.connectionId()));
        int bytes = allowed == 0 ? 0 : Math.max(1, allowed / batchBytes) * batchBytes;
        servedBytes += bytes;
        workedNanos += fetchNanos;
        var partition = FetchResponse.Partition.builder()
                .records(Unpooled.wrappedBuffer(new byte[bytes]))
                .build();
        var topic = FetchResponse.Topic.builder().partitions(List.of(partition)).build();
        return FetchResponse.builder().responses(List.of(topic)).build();
    }

    private ApiMessage worked() {
        workedNanos += 1_000_000;
        return HeartbeatResponse.builder().build();
    }

    private TestConnection connect() {
        TestConnection connection = new TestConnection(loop, dispatcher.client("PLAINTEXT"));
        connections.add(connection);
        return connection;
    }

    private ProduceRequest produce(int acks) {
        return ProduceRequest.builder()
                .acks((short) acks)
                .topicData(DispatcherFixture.produce(batchBytes).topicData())
                .build();
    }

    /** Keeps a request waiting on every connection for {@link #SECONDS}. */
    private void flood(int clients, int version, Supplier<ApiMessage> requests) {
        for (int i = 0; i < clients; i++) {
            connect();
        }
        while (clock.nanoTime() - startNanos < SECONDS * 1_000_000_000L) {
            for (TestConnection connection : connections) {
                if (connection.unread() == 0) {
                    connection.request(requests.get(), version, 1);
                }
            }
            loop.advance(STEP_MS);
        }
    }

    @AfterEach
    void drop() {
        connections.forEach(TestConnection::drop);
    }

    @ParameterizedTest
    @CsvSource({"-1, 9, 1", "0, 9, 1", "1, 3, 1", "-1, 9, 8"})
    void producersGetTheirRate(int acks, int version, int clients) {
        test.set(ANY_CLIENT, QuotaKey.PRODUCE, RATE);
        flood(clients, version, () -> produce(acks));
        assertThat(servedBytes / SECONDS).isCloseTo(RATE, withinPercentage(10));
    }

    @Test
    void aLargeRequestPaysForItsTime() {
        test.set(ANY_CLIENT, QuotaKey.REQUEST, 1);
        TestConnection client = connect();
        fetchNanos = 5_000_000_000L;
        client.request(LargeRequestsTest.fetchOf(20_000), 12, 1);
        loop.run();
        assertThat(client.response(ApiKey.FETCH, 12, 1).throttleTimeMs()).isPositive();
    }

    @Test
    void aLargeProducePaysForItsBytes() {
        test.set(ANY_CLIENT, QuotaKey.PRODUCE, 1_000);
        TestConnection client = connect();
        client.request(LargeRequestsTest.produceOf(20_000), 9, 1);
        loop.run();
        assertThat(client.response(ApiKey.PRODUCE, 9, 1).throttleTimeMs()).isPositive();
    }

    /** A batch of 150,000 bytes is larger than the quota's whole window. */
    @ParameterizedTest
    @CsvSource({"10000, 12, 1", "10000, 4, 1", "10000, 12, 20", "150000, 12, 1"})
    void consumersGetTheirRate(int batch, int version, int clients) {
        batchBytes = batch;
        test.set(ANY_CLIENT, QuotaKey.FETCH, RATE);
        flood(clients, version, () -> FetchRequest.builder().build());
        assertThat(servedBytes / SECONDS).isCloseTo(RATE, withinPercentage(10));
    }

    @Test
    void requestTimeIsHeldToItsPercentage() {
        test.set(ANY_CLIENT, QuotaKey.REQUEST, 2);
        flood(1, 4, () -> DispatcherFixture.heartbeat("g"));
        assertThat(100.0 * workedNanos / (clock.nanoTime() - startNanos)).isCloseTo(2, withinPercentage(10));
    }

    @Test
    void theResponseLeavesAtOnceAndTheConnectionIsMutedForItsThrottleTime() {
        test.set(ANY_CLIENT, QuotaKey.PRODUCE, 1000);
        TestConnection client = connect();
        client.request(produce(-1), 9, 1);
        int throttleMs = client.response(ApiKey.PRODUCE, 9, 1).throttleTimeMs();
        assertThat(throttleMs).isBetween(9_000, 9_100);

        client.request(DispatcherFixture.heartbeat("g"), 4, 2);
        loop.advance(throttleMs - 1);
        assertThat(client.unread()).isEqualTo(1);
        loop.advance(1);
        assertThat(client.response(ApiKey.HEARTBEAT, 4, 2).throttleTimeMs()).isZero();
    }

    @Test
    void aRemovedQuotaNoLongerThrottlesAnOpenConnection() {
        test.set(ANY_CLIENT, QuotaKey.FETCH, 1);
        test.set(ANY_CLIENT, QuotaKey.PRODUCE, 15_000);
        TestConnection client = connect();
        client.request(produce(-1), 9, 1);
        test.remove(ANY_CLIENT, QuotaKey.PRODUCE);
        client.request(produce(-1), 9, 2);
        assertThat(client.response(ApiKey.PRODUCE, 9, 1).throttleTimeMs()).isZero();
        assertThat(client.response(ApiKey.PRODUCE, 9, 2).throttleTimeMs()).isZero();
    }

    @Test
    void otherBrokersAreNeverThrottled() {
        test.set(ANY_CLIENT, QuotaKey.PRODUCE, 1);
        test.set(new QuotaEntity(null, null, DEFAULT), QuotaKey.CONNECTION, 1);
        for (int i = 0; i < 5; i++) {
            TestConnection peer = new TestConnection(loop, dispatcher.peer());
            peer.request(produce(-1), 9, 1);
            assertThat(peer.response(ApiKey.PRODUCE, 9, 1).throttleTimeMs()).isZero();
            assertThat(peer.isReading()).isTrue();
        }
    }

    private void connectAndAsk(int count) {
        for (int i = 0; i < count; i++) {
            connect().request(produce(-1), 9, 1);
        }
    }

    private long served() {
        return connections.stream().filter(each -> each.responses() == 1).count();
    }

    @Test
    void newConnectionsWaitForTheBrokersRateAndAreClosedAfterFiveSecondsOfIt() {
        test.quotas.setMaxConnectionRate(10);
        connectAndAsk(70);
        assertThat(served()).isEqualTo(10);
        loop.advance(2_000);
        assertThat(served()).isEqualTo(30);
        loop.advance(10_000);
        assertThat(served()).isEqualTo(60);
        assertThat(connections.stream().filter(TestConnection::isClosed)).hasSize(10);
    }

    @Test
    void newConnectionsWaitForTheRateOfTheirOwnListener() {
        test.quotas.setMaxConnectionRate("OTHER", 1);
        test.quotas.setMaxConnectionRate("PLAINTEXT", 10);
        connectAndAsk(30);
        assertThat(served()).isEqualTo(10);
        loop.advance(2_000);
        assertThat(served()).isEqualTo(30);
    }

    @Test
    void anAddressOverItsRateIsClosedAfterASecond() {
        test.set(new QuotaEntity(null, null, DEFAULT), QuotaKey.CONNECTION, 1000);
        test.set(new QuotaEntity(null, null, "10.0.0.7"), QuotaKey.CONNECTION, 2);
        connectAndAsk(10);
        assertThat(served()).isEqualTo(2);
        assertThat(connections).noneMatch(TestConnection::isClosed);
        loop.advance(1_000);
        assertThat(served()).isEqualTo(4);
        assertThat(connections.stream().filter(TestConnection::isClosed)).hasSize(6);
    }
}
