package io.flotilla.broker.api.security;

import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Decision;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.ExplainAccessResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** ExplainAccess (32110), for {@code acl explain} and the console. It asks the authorizer that decides real requests. */
public final class ExplainAccessHandler implements Handler<ExplainAccessRequest, ExplainAccessResponse> {
    private final BrokerConfig config;
    private final @Nullable Authorizer authorizer;

    public ExplainAccessHandler(BrokerConfig config, @Nullable Authorizer authorizer) {
        this.config = config;
        this.authorizer = authorizer;
    }

    /** Whether the answer depends on the ACLs, and so reveals some. */
    public static boolean asksForDecision(ExplainAccessRequest request) {
        return request.resourceName() != null;
    }

    @Override
    public Access<ExplainAccessRequest, ExplainAccessResponse> access() {
        return Access.require(
                (permissions, request) -> !asksForDecision(request) || permissions.checkCluster(Operation.DESCRIBE)
                        ? ErrorCode.NONE
                        : ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Override
    public CompletableFuture<ExplainAccessResponse> handle(RequestContext context, ExplainAccessRequest request) {
        try {
            return CompletableFuture.completedFuture(
                    asksForDecision(request)
                            ? explain(context.requester(), request)
                            : describe(context.requester()).build());
        } catch (IllegalArgumentException e) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, e.getMessage());
        }
    }

    private ExplainAccessResponse.Builder describe(Requester requester) {
        return ExplainAccessResponse.builder()
                .principal(requester.principal().toString())
                .groups(requester.groups().names())
                .groupsUnknown(requester.groups().isUnknown())
                .host(requester.address())
                .groupsProblem(AuthorizerConfig.groupsProblem(config));
    }

    private ExplainAccessResponse explain(Requester sender, ExplainAccessRequest request) {
        DescribeAclsHandler.requireAuthorizer(authorizer != null);
        Requester asked = requester(sender, request);
        Decision decision = Objects.requireNonNull(authorizer)
                .decide(
                        AuthorizerConfig.readsGroups(config) || asked.groups().isEmpty()
                                ? asked
                                : new Requester(asked.principal(), Groups.UNKNOWN, asked.address()),
                        Operation.of(request.operation()),
                        ResourceType.of(request.resourceType()),
                        Objects.requireNonNull(request.resourceName()));
        ExplainAccessResponse.Builder response = describe(asked)
                .allowed(decision.allowed())
                .reason(decision.reason().name())
                .decidedBy(Objects.toString(decision.principal(), null));
        Acl acl = decision.acl();
        if (acl != null) {
            response.aclResourceName(acl.pattern().name())
                    .aclPatternType(acl.pattern().patternType())
                    .aclHost(acl.host())
                    .aclOperation(acl.operation().code());
        }
        return response.build();
    }

    /** A group stands for a member who has no ACLs of their own. */
    private static Requester requester(Requester sender, ExplainAccessRequest request) {
        String host = Objects.requireNonNullElse(request.host(), sender.address());
        if (request.principal() == null) {
            return new Requester(sender.principal(), sender.groups(), host);
        }
        Principal named = Principal.parse(request.principal());
        if (named.isGroup()) {
            return new Requester(
                    Principal.user("*"), Groups.of(Access.concat(request.groups(), List.of(named.name()))), host);
        }
        if (!named.isUser()) {
            throw new IllegalArgumentException("No client can have this principal; write User:NAME or Group:NAME");
        }
        return new Requester(named, request.groupsUnknown() ? Groups.UNKNOWN : Groups.of(request.groups()), host);
    }
}
