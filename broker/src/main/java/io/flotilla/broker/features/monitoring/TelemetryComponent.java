package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.lag.GrouplessLag;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.telemetry.ClientCensus;
import io.flotilla.broker.telemetry.DescribeClientMetricsHandler;
import io.flotilla.broker.telemetry.DescribeClientsHandler;
import io.flotilla.broker.telemetry.DescribeTopicUsageHandler;
import io.flotilla.broker.telemetry.GetTelemetrySubscriptionsHandler;
import io.flotilla.broker.telemetry.PushTelemetryHandler;
import io.flotilla.broker.telemetry.Telemetry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The connected clients, the topics that they use, and the metrics that they push. Its one thread exists only while it has work. */
@NullMarked
public final class TelemetryComponent implements Component {
    private static final int MAX_WAITING_DESCRIPTIONS = 64;

    private final BrokerParts parts;
    private final Supplier<ConnectedClients> clients;
    private final GrouplessLag groupless;
    private final Executor worker;
    private final Telemetry telemetry;
    private @Nullable MetadataImage lastImage;

    public TelemetryComponent(BrokerParts parts, GrouplessLag groupless) {
        Scheduler scheduler = parts.environment().scheduler();
        this.parts = parts;
        this.groupless = groupless;
        this.clients = () -> parts.handlers().clients();
        this.worker = scheduler.pool("telemetry", 1);
        this.telemetry = new Telemetry(
                parts.config(),
                clients,
                parts.metadataLoop(),
                worker,
                parts.environment().clock(),
                parts.metrics());
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        Clock clock = parts.environment().clock();
        FairWorkers describing = new FairWorkers(worker, 1, MAX_WAITING_DESCRIPTIONS);
        return List.of(
                new GetTelemetrySubscriptionsHandler(
                        telemetry, parts.environment().random()),
                new PushTelemetryHandler(telemetry),
                new DescribeClientsHandler(
                        new ClientCensus(telemetry.store(), clock), clients, parts.metadata(), describing),
                new DescribeTopicUsageHandler(parts.usage(), groupless::of, parts.metadata(), describing),
                new DescribeClientMetricsHandler(telemetry.store(), describing, clock));
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        telemetry.subscribe(image.clientMetrics());
        if (lastImage != null) {
            image.topicsGoneSince(lastImage).forEach(topic -> parts.usage().forget(topic.id()));
        }
        lastImage = image;
    }

    @Override
    public CompletableFuture<Void> stop() {
        telemetry.stop();
        return CompletableFuture.completedFuture(null);
    }
}
