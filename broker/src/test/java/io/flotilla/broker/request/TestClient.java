package io.flotilla.broker.request;

import io.flotilla.broker.api.data.FetchHandler;
import io.flotilla.broker.api.data.FetchSessions;
import io.flotilla.broker.api.data.NearestReplica;
import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.api.data.WaitingFetches;
import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client of one broker of a test cluster. What it asks and what it is told pass through their encoding. */
public final class TestClient {
    /** Most that a fetch is answered with. */
    public static final int MAX_FETCH_BYTES = 1 << 20;

    /** How often a request may go back and forth between the two loops. */
    private static final int MOST_HOPS = 10;

    private static final AtomicLong CONNECTIONS = new AtomicLong();

    private final TestCluster cluster;
    private final TestLoop loop;
    private final long connection = CONNECTIONS.incrementAndGet();
    private int maxFetchBytes = Integer.MAX_VALUE;
    private boolean memoryExhausted;
    private Groups groups = Groups.NONE;
    private Permissions permissions = Permissions.ALL;
    private ConnectionUsage usage = ConnectionUsage.NONE;
    /** The delays that fetches have asked for, in milliseconds. */
    public final List<Integer> responseDelays = new ArrayList<>();

    private FetchMemory fetchMemory = new FetchMemory() {
        @Override
        public int getAsInt() {
            return maxFetchBytes;
        }

        @Override
        public boolean isExhausted() {
            return memoryExhausted;
        }

        @Override
        public void delayResponse(int ms) {
            responseDelays.add(ms);
        }
    };

    /** Counts the later requests, as a connection does. */
    public void countIn(TopicUsage all) {
        usage = usage.started(all, Principal.ANONYMOUS, "test", "127.0.0.1");
    }

    /** A client whose connection shares the loop of the partitions. */
    public TestClient(TestCluster cluster) {
        this(cluster, cluster.loop);
    }

    /** @param loop of the connection */
    public TestClient(TestCluster cluster, TestLoop loop) {
        this.cluster = cluster;
        this.loop = loop;
    }

    /** The id of this client's connection. */
    public long connection() {
        return connection;
    }

    /** Sets how many bytes of records the broker has memory for in a response, also for fetches that wait. */
    public void setMaxFetchBytes(int bytes) {
        maxFetchBytes = bytes;
    }

    public void setMemoryExhausted(boolean exhausted) {
        memoryExhausted = exhausted;
    }

    /** Sets the sender's groups and rights, for requests that start from now on. */
    public void authorize(Groups newGroups, Permissions newPermissions) {
        groups = newGroups;
        permissions = newPermissions;
    }

    /** Replaces the memory for responses, for requests that start from now on. */
    public void setFetchMemory(FetchMemory memory) {
        fetchMemory = memory;
    }

    /** The metadata as all brokers know it. */
    public static MetadataCache metadata(TestCluster cluster) {
        return metadata(cluster::image);
    }

    public static MetadataCache metadata(Supplier<MetadataImage> images) {
        return new MetadataCache() {
            @Override
            public MetadataImage image() {
                return images.get();
            }

            @Override
            public void subscribe(Consumer<MetadataImage> listener) {
                throw new UnsupportedOperationException("nobody here follows the metadata");
            }
        };
    }

    /** The partitions as a broker's handlers find them. */
    public static Partitions partitions(TestCluster cluster, int broker) {
        return new Partitions(
                metadata(cluster),
                cluster.broker(broker).leaders(),
                cluster.broker(broker).replicas());
    }

    /** What a broker answers fetches with. */
    public static FetchHandler fetches(TestCluster cluster, int broker, boolean rackAware) {
        return fetches(cluster, broker, rackAware, cluster::image);
    }

    /** The cluster builds a new image for each call, whereas a broker keeps one until the metadata changes. */
    public static FetchHandler fetches(
            TestCluster cluster, int broker, boolean rackAware, Supplier<MetadataImage> images) {
        return new FetchHandler(
                new Partitions(
                        metadata(images),
                        cluster.broker(broker).leaders(),
                        cluster.broker(broker).replicas()),
                new FetchSessions(
                        10,
                        MemoryPool.standalone(Pool.FETCH_SESSIONS, 1 << 30, cluster.loop::nanoTime),
                        cluster.loop,
                        new SplittableRandom(1)),
                new WaitingFetches(MemoryPool.standalone(Pool.FETCHES, 1 << 30, cluster.loop::nanoTime)),
                new NearestReplica(broker, rackAware),
                MAX_FETCH_BYTES,
                TestQuotas.NONE,
                cluster.loop);
    }

    /** Asks a handler, and lets all run that can without time passing. */
    public <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> ask(
            Handler<Q, R> handler, int version, Q asked) {
        CompletableFuture<R> answer = start(handler, version, asked);
        run();
        return answer;
    }

    /** Hands a request to the connection's loop, and lets nothing run. */
    public <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> start(
            Handler<Q, R> handler, int version, Q asked) {
        ByteBuf body = FrameEncoder.body(PooledByteBufAllocator.DEFAULT, asked, (short) version);
        CompletableFuture<R> answer = new CompletableFuture<>();
        loop.execute(() -> handle(handler, (short) version, body).whenComplete((response, failure) -> {
            body.release();
            if (failure == null) {
                answer.complete(decoded(handler.api(), response, (short) version));
            } else {
                answer.completeExceptionally(failure);
            }
        }));
        return answer;
    }

    @SuppressWarnings("unchecked") // a handler's request type is the one its API reads
    private <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> handle(
            Handler<Q, R> handler, short version, ByteBuf body) {
        RequestContext context = new RequestContext(
                loop.forClients(handler.api()),
                version,
                "test",
                "",
                "127.0.0.1",
                connection,
                0,
                false,
                "",
                Principal.ANONYMOUS,
                groups,
                permissions,
                fetchMemory,
                usage);
        Q request = (Q) handler.api().readRequest(body, version);
        return handler.attempt(context, request)
                .exceptionallyCompose(thrown -> Futures.cause(thrown) instanceof ApiException expected
                        ? CompletableFuture.completedFuture(
                                handler.error(context, request, expected.error(), expected.getMessage()))
                        : CompletableFuture.failedFuture(thrown));
    }

    @SuppressWarnings("unchecked") // and so is its response type
    private static <R extends ApiMessage> R decoded(ApiKey api, R response, short version) {
        if (response == null) {
            return null;
        }
        ByteBuf body = FrameEncoder.body(PooledByteBufAllocator.DEFAULT, response, version);
        try {
            return (R) api.readResponse(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(body)), version);
        } finally {
            body.release();
        }
    }

    /** Lets all run that can, on the connection's loop and on the partitions'. */
    public void run() {
        for (int hops = 0; hops < MOST_HOPS; hops++) {
            loop.run();
            cluster.loop.run();
        }
    }
}
