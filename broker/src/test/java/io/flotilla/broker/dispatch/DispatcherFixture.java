package io.flotilla.broker.dispatch;

import io.flotilla.broker.api.security.SaslHandshakeHandler;
import io.flotilla.broker.clients.RackTraffic;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.clients.UserTraffic;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.quota.QuotaWindows;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.BrokerIdentity;
import io.flotilla.broker.request.Gatekeeper;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.broker.request.TestHandler;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.HeartbeatResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A dispatcher with handlers that answer when a test says so, and connections to it. */
public abstract class DispatcherFixture {
    public static final int VERSION = 4;
    /** Allows 4.5 MB of responses, 3 MB of large requests, and writes of 131,072 elements. */
    final MemoryPlan memory = new MemoryPlan(256 << 20, 12_000_000, () -> 0);

    final RequestLimits limits = new RequestLimits(4, 10_000, 1_000, memory);

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    public final TestLoop loop = new TestLoop();
    public final TestLoop largeRequestLoop = new TestLoop();
    public final TestHandler<HeartbeatRequest, HeartbeatResponse> heartbeats = new TestHandler<>(
            ApiKey.HEARTBEAT,
            error -> HeartbeatResponse.builder().errorCode(error.code()).build());
    public final TestHandler<FetchRequest, FetchResponse> fetches = new TestHandler<>(
            ApiKey.FETCH,
            error -> FetchResponse.builder().errorCode(error.code()).build());
    public final TestHandler<ProduceRequest, ProduceResponse> produces =
            new TestHandler<>(ApiKey.PRODUCE, error -> null);
    final TestHandler<DescribeGroupsRequest, DescribeGroupsResponse> describes =
            new TestHandler<>(ApiKey.DESCRIBE_GROUPS, error -> null);
    final TestHandler<JoinGroupRequest, JoinGroupResponse> joins = new TestHandler<>(ApiKey.JOIN_GROUP, error -> null);
    String clusterId;
    final Metrics metrics = new Metrics();
    public final Dispatcher dispatcher = newDispatcher(
            new HandlerTable(
                    List.of(heartbeats, fetches, produces, describes, joins, new SaslHandshakeHandler()),
                    Gatekeeper.OFF,
                    new BrokerIdentity(1, () -> this.clusterId),
                    Optional::empty,
                    loop,
                    metrics),
            limits,
            null,
            largeRequestLoop,
            loop,
            metrics);
    public final List<TestConnection> connections = new ArrayList<>();
    public final TestConnection client = connect();

    protected DispatcherFixture() {
        memory.pool(Pool.REQUESTS).setLimit(40_000L);
    }

    public final TestConnection connect() {
        TestConnection connection = new TestConnection(loop, dispatcher.client("PLAINTEXT"));
        connections.add(connection);
        return connection;
    }

    /** Leaves unread responses and large requests only their guaranteed sizes. */
    final void fillClientMemory() {
        memory.pool(Pool.PARTIAL_REQUESTS).add(1L << 30);
    }

    @AfterEach
    void drop() {
        connections.forEach(TestConnection::drop);
        heartbeats.asked.forEach(asked -> asked.answer().complete(null));
        produces.asked.forEach(asked -> asked.answer().complete(null));
        loop.run();
    }

    public static HeartbeatRequest heartbeat(String group) {
        return HeartbeatRequest.builder().groupId(group).build();
    }

    public static ProduceRequest produce(int bytes) {
        ProduceRequest.Partition partition =
                new ProduceRequest.Partition(0, Unpooled.buffer(bytes).writeZero(bytes));
        ProduceRequest.Topic topic =
                ProduceRequest.Topic.builder().partitionData(List.of(partition)).build();
        return ProduceRequest.builder().topicData(List.of(topic)).build();
    }

    public static HeartbeatResponse answer(ErrorCode code) {
        return HeartbeatResponse.builder().errorCode(code.code()).build();
    }

    public ErrorCode heartbeatResponse(int correlationId) {
        var response = (HeartbeatResponse) client.response(ApiKey.HEARTBEAT, VERSION, correlationId);
        return ErrorCode.of(response.errorCode());
    }

    /** Creates a dispatcher without quotas and steering. */
    public static Dispatcher newDispatcher(
            HandlerTable table,
            RequestLimits limits,
            ControllerForwarder forwarder,
            EventLoop largeRequestLoop,
            Clock clock,
            Metrics metrics) {
        return new Dispatcher(
                table,
                limits,
                forwarder,
                new Quotas(QuotaWindows.DEFAULT, clock, metrics),
                new TopicUsage(clock, topicId -> true, new UserTraffic(0), new RackTraffic(null, new Metrics())),
                null,
                largeRequestLoop,
                clock,
                metrics);
    }
}
