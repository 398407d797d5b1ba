package io.flotilla.broker.telemetry;

import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeClientsResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** DescribeClients (32084): the clients that are connected to this broker. */
public final class DescribeClientsHandler implements Handler<DescribeClientsRequest, DescribeClientsResponse> {
    private final ClientCensus census;
    private final Supplier<ConnectedClients> clients;
    private final MetadataCache metadata;
    private final FairWorkers worker;

    /** @param worker runs one task at a time */
    public DescribeClientsHandler(
            ClientCensus census, Supplier<ConnectedClients> clients, MetadataCache metadata, FairWorkers worker) {
        this.census = census;
        this.clients = clients;
        this.metadata = metadata;
        this.worker = worker;
    }

    @Override
    public Access<DescribeClientsRequest, DescribeClientsResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeClientsResponse> handle(RequestContext context, DescribeClientsRequest request) {
        return WorkerTasks.take(
                worker,
                context.principal().name(),
                () -> census.take(clients.get(), BrokerRacks.of(metadata.image()), request));
    }
}
