package io.flotilla.broker.telemetry;

import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.MetricsProperties;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.telemetry.otlp.MetricsData;
import io.flotilla.broker.telemetry.store.Exposition;
import io.flotilla.broker.telemetry.store.PushedMetrics;
import io.flotilla.broker.telemetry.subscription.Selection;
import io.flotilla.broker.telemetry.subscription.Subscriptions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.GetTelemetrySubscriptionsResponse;
import io.flotilla.wire.message.PushTelemetryRequest;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells clients what to push, and stores what they push. Without a subscription, clients cause no work on the worker. Thread-safe. */
public final class Telemetry {
    /** In Kafka's order of preference. */
    private static final List<Byte> COMPRESSION_TYPES = Stream.of(
                    Compression.ZSTD, Compression.LZ4, Compression.GZIP, Compression.SNAPPY)
            .map(type -> (byte) type.id())
            .toList();

    /** For a broker that has not read the metadata yet. The default interval would silence a subscribed client for five minutes. */
    private static final Selection ASK_AGAIN_SOON = new Selection(List.of(), 5_000);

    /** Each holds up to {@code telemetry.max.bytes}. */
    private static final int MAX_WAITING_PUSHES = 64;

    private static final long SWEEP_MS = 60_000;

    private final Clock clock;
    private final Executor worker;
    private final FairWorkers decoding;
    private final Instances instances;
    private final PushedMetrics store;
    private final PeriodicTask sweep;
    private final int maxBytes;
    private final int maxDecompressedBytes;
    private final Counter pushes;
    private final Counter refusedPushes;

    /** Null until the broker has read the metadata. */
    private volatile @Nullable Subscriptions subscriptions;
    /** Whether there has been a subscription since the start. On the metadata loop. */
    private boolean used;

    /** @param worker one thread that is no event loop; it alone changes the store */
    public Telemetry(
            BrokerConfig config,
            Supplier<ConnectedClients> connections,
            EventLoop loop,
            Executor worker,
            Clock clock,
            Metrics metrics) {
        this.clock = clock;
        this.worker = worker;
        this.decoding = new FairWorkers(worker, 1, MAX_WAITING_PUSHES);
        this.instances = new Instances(connections, loop, clock, worker);
        this.store = new PushedMetrics(
                new PushedMetrics.Limits(
                        config.get(MetricsProperties.TELEMETRY_MAX_INSTANCES),
                        config.get(MetricsProperties.TELEMETRY_MAX_SERIES),
                        config.get(MetricsProperties.TELEMETRY_MAX_INSTANCE_SERIES)),
                clock,
                metrics);
        this.sweep = PeriodicTask.every(loop, SWEEP_MS, () -> worker.execute(store::removeExpired));
        this.maxBytes = config.get(MetricsProperties.TELEMETRY_MAX_BYTES);
        this.maxDecompressedBytes = config.get(MetricsProperties.TELEMETRY_MAX_DECOMPRESSED_BYTES);
        this.pushes = metrics.counter("flotilla_telemetry_pushes", "Pushes of client metrics that the broker accepted");
        this.refusedPushes = metrics.counter(
                "flotilla_telemetry_refused_pushes", "Pushes of client metrics that were answered with an error");
        metrics.append(out -> Exposition.write(store.reports(), out));
    }

    /** Applies the subscriptions' settings, by name. On the metadata loop. */
    public void subscribe(Map<String, ? extends Map<String, String>> settings) {
        Subscriptions before = subscriptions;
        if (before != null && before.hasSettings(settings)) {
            return;
        }
        Subscriptions after = new Subscriptions(settings);
        subscriptions = after;
        if (used) {
            worker.execute(() -> store.retain(after));
        } else if (!settings.isEmpty()) {
            used = true;
            sweep.start();
        }
    }

    public void stop() {
        sweep.stop();
    }

    public PushedMetrics store() {
        return store;
    }

    void disconnected(long connectionId) {
        instances.disconnected(connectionId);
    }

    /** Fails with {@link ApiException} if the client asks too early. */
    CompletableFuture<GetTelemetrySubscriptionsResponse> subscriptionOf(RequestContext context, UUID instanceId) {
        Subscriptions current = subscriptions;
        if (current == null) {
            return CompletableFuture.completedFuture(response(instanceId, ASK_AGAIN_SOON));
        }
        return instances.with(context, instanceId, current, instance -> {
            require(instance.admitGet(clock.nanoTime()));
            return response(instanceId, instance.selection());
        });
    }

    private GetTelemetrySubscriptionsResponse response(UUID instanceId, Selection selection) {
        return GetTelemetrySubscriptionsResponse.builder()
                .clientInstanceId(instanceId)
                .subscriptionId(selection.subscriptionId(instanceId))
                .acceptedCompressionTypes(COMPRESSION_TYPES)
                .pushIntervalMs(selection.intervalMs())
                .telemetryMaxBytes(maxBytes)
                .deltaTemporality(true)
                .requestedMetrics(selection.metrics())
                .build();
    }

    /** Completes once the push is stored, or fails with {@link ApiException}. */
    CompletableFuture<?> push(RequestContext context, PushTelemetryRequest push) {
        return accept(context, push)
                .whenComplete((nothing, failure) -> (failure == null ? pushes : refusedPushes).increment());
    }

    private CompletableFuture<?> accept(RequestContext context, PushTelemetryRequest push) {
        Subscriptions current = subscriptions;
        if (current == null) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.THROTTLING_QUOTA_EXCEEDED, "This broker has not read the metadata yet"));
        }
        return instances
                .with(context, push.clientInstanceId(), current, instance -> {
                    require(instance.admitPush(push, maxBytes, clock.nanoTime()));
                    return instance;
                })
                .thenCompose(instance -> push.metrics().length == 0
                        ? CompletableFuture.completedFuture(instance)
                        : WorkerTasks.take(decoding, instance.client().owner(), () -> {
                            store(instance, push);
                            return instance;
                        }));
    }

    /** On the worker. Keeps only what a subscription asks for, also if the subscriptions changed while the push waited. */
    private void store(Instance instance, PushTelemetryRequest push) {
        Subscriptions current = Objects.requireNonNull(subscriptions);
        Selection selection =
                instance.basis().equals(current) ? instance.selection() : current.select(instance.client());
        ByteBuf bytes = decompress(push);
        MetricsData data;
        try {
            data = MetricsData.read(bytes, selection::includes, store.limits().seriesPerInstance());
        } catch (IllegalArgumentException e) {
            throw new ApiException(ErrorCode.INVALID_RECORD, "The metrics are malformed: " + e.getMessage());
        } finally {
            bytes.release();
        }
        store.put(instance.client(), selection, data, push.terminating());
    }

    /** Too large a push must not get INVALID_RECORD, after which a client never pushes again (KAFKA-21076). */
    private ByteBuf decompress(PushTelemetryRequest push) {
        ByteBuf compressed = Unpooled.wrappedBuffer(push.metrics());
        try {
            return Compression.forId(push.compressionType())
                    .decompress(compressed, 0, compressed.readableBytes(), maxDecompressedBytes);
        } catch (InvalidBatchException e) {
            boolean tooLarge = e.fault() == BatchFault.DECOMPRESSED_TOO_LARGE;
            throw new ApiException(tooLarge ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.INVALID_RECORD, e.getMessage());
        }
    }

    private static void require(ErrorCode error) {
        if (error != ErrorCode.NONE) {
            throw new ApiException(error, error.message());
        }
    }
}
