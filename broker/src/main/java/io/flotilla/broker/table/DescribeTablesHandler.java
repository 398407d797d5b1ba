package io.flotilla.broker.table;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeTablesRequest;
import io.flotilla.wire.message.DescribeTablesResponse;
import java.util.concurrent.CompletableFuture;

/** DescribeTables (32125), for Flotilla's commands and the console. */
public final class DescribeTablesHandler implements Handler<DescribeTablesRequest, DescribeTablesResponse> {
    private final Tables tables;

    public DescribeTablesHandler(Tables tables) {
        this.tables = tables;
    }

    @Override
    public Access<DescribeTablesRequest, DescribeTablesResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<DescribeTablesResponse> handle(RequestContext context, DescribeTablesRequest request) {
        return CompletableFuture.completedFuture(DescribeTablesResponse.builder()
                .tables(tables.describe(request.topic()).stream()
                        .filter(table ->
                                context.permissions().has(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, table.topic())
                                        || context.permissions().has(Operation.READ, ResourceType.TOPIC, table.topic()))
                        .toList())
                .build());
    }
}
