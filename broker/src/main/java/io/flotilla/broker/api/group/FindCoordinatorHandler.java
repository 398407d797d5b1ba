package io.flotilla.broker.api.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.internaltopic.Coordinators;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import java.util.concurrent.CompletableFuture;

/**
 * FindCoordinator: which broker to ask about a group or a transactional id. v4 asks for several keys at once (KIP-699). Kinds of coordinators that
 * are not here are refused for good, so that a client says so at once instead of trying on.
 */
public final class FindCoordinatorHandler implements Handler<FindCoordinatorRequest, FindCoordinatorResponse> {
    private static final int SEVERAL_KEYS_SINCE = 4;

    /** Kafka's error message of a success, before version 4. */
    private static final String FOUND = "NONE";

    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    private final Coordinators<?> groups;
    private final Coordinators<?> transactions;

    public FindCoordinatorHandler(Coordinators<?> groups, Coordinators<?> transactions) {
        this.groups = groups;
        this.transactions = transactions;
    }

    @Override
    public CompletableFuture<FindCoordinatorResponse> handle(RequestContext context, FindCoordinatorRequest request) {
        if (context.apiVersion() >= SEVERAL_KEYS_SINCE) {
            return CompletableFuture.completedFuture(FindCoordinatorResponse.builder()
                    .coordinators(request.coordinatorKeys().stream()
                            .map(key -> find(context, request.keyType(), key))
                            .toList())
                    .build());
        }
        FindCoordinatorResponse.Coordinator found = find(context, request.keyType(), request.key());
        return CompletableFuture.completedFuture(single(found));
    }

    @Override
    public Access<FindCoordinatorRequest, FindCoordinatorResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public FindCoordinatorResponse error(
            RequestContext context, FindCoordinatorRequest request, ErrorCode error, String message) {
        if (context.apiVersion() >= SEVERAL_KEYS_SINCE) {
            return FindCoordinatorResponse.builder()
                    .coordinators(request.coordinatorKeys().stream()
                            .map(key -> nowhere(key, error, message))
                            .toList())
                    .build();
        }
        return single(nowhere(request.key(), error, message));
    }

    private FindCoordinatorResponse.Coordinator find(RequestContext context, byte type, String key) {
        if (type != GROUP && type != TRANSACTION) {
            return nowhere(
                    key,
                    ErrorCode.INVALID_REQUEST,
                    "this kind of group (key type " + type + ") is not supported by this broker yet");
        }
        ResourceType resource = type == TRANSACTION ? ResourceType.TRANSACTIONAL_ID : ResourceType.GROUP;
        if (!context.permissions().check(Operation.DESCRIBE, resource, key)) {
            return nowhere(key, resource.denial(), resource.denial().message());
        }
        try {
            BrokerInfo broker = (type == GROUP ? groups : transactions).coordinator(key);
            HostPort address = broker.address(context.listener());
            if (address == null) {
                return nowhere(
                        key,
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the coordinator, broker " + broker.id() + ", has no listener " + context.listener());
            }
            return FindCoordinatorResponse.Coordinator.builder()
                    .key(key)
                    .nodeId(broker.id())
                    .host(address.host())
                    .port(address.port())
                    .build();
        } catch (CoordinatorException e) {
            return nowhere(key, e.error(), e.getMessage());
        }
    }

    private static FindCoordinatorResponse.Coordinator nowhere(String key, ErrorCode error, String message) {
        return FindCoordinatorResponse.Coordinator.builder()
                .key(key)
                .nodeId(-1)
                .host("")
                .port(-1)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    private static FindCoordinatorResponse single(FindCoordinatorResponse.Coordinator found) {
        return FindCoordinatorResponse.builder()
                .errorCode(found.errorCode())
                .errorMessage(found.errorCode() == ErrorCode.NONE.code() ? FOUND : found.errorMessage())
                .nodeId(found.nodeId())
                .host(found.host())
                .port(found.port())
                .build();
    }
}
