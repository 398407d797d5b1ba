package io.flotilla.broker.telemetry;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.telemetry.store.PushedMetrics;
import io.flotilla.broker.telemetry.store.Report;
import io.flotilla.wire.message.DescribeClientMetricsRequest;
import io.flotilla.wire.message.DescribeClientMetricsResponse;
import io.flotilla.wire.message.DescribeClientMetricsResponse.Series;
import io.flotilla.wire.text.Uuids;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** DescribeClientMetrics (32085): what the instances of one client have pushed to this broker. */
public final class DescribeClientMetricsHandler
        implements Handler<DescribeClientMetricsRequest, DescribeClientMetricsResponse> {
    private static final int MAX_SERIES = 4_000;

    private final PushedMetrics store;
    private final FairWorkers worker;
    private final Clock clock;

    public DescribeClientMetricsHandler(PushedMetrics store, FairWorkers worker, Clock clock) {
        this.store = store;
        this.worker = worker;
        this.clock = clock;
    }

    @Override
    public Access<DescribeClientMetricsRequest, DescribeClientMetricsResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeClientMetricsResponse> handle(
            RequestContext context, DescribeClientMetricsRequest request) {
        return WorkerTasks.take(worker, context.principal().name(), () -> describe(request));
    }

    private DescribeClientMetricsResponse describe(DescribeClientMetricsRequest request) {
        List<DescribeClientMetricsResponse.Instance> instances = new ArrayList<>();
        int found = 0;
        for (Report report : store.reports()) {
            if (report.client().names().are(request.user(), request.clientId(), request.address())) {
                if (found < MAX_SERIES) {
                    instances.add(instance(report, MAX_SERIES - found));
                }
                found += report.series().size();
            }
        }
        return DescribeClientMetricsResponse.builder()
                .omitted(Math.max(0, found - MAX_SERIES))
                .instances(instances)
                .build();
    }

    private DescribeClientMetricsResponse.Instance instance(Report report, int maxSeries) {
        List<Series> series = report.series().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(maxSeries)
                .map(entry -> new Series(
                        entry.getKey().family(),
                        entry.getKey().labels(),
                        entry.getValue().number()))
                .toList();
        return new DescribeClientMetricsResponse.Instance(
                Uuids.text(report.client().instanceId()),
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - report.pushedNanos()),
                series);
    }
}
