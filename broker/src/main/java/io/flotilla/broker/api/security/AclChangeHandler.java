package io.flotilla.broker.api.security;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.AclChanges;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.ApiMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/** Handles an API that changes ACLs on the controller. The broker needs an authorizer, and the sender needs ALTER on the cluster. */
@NullMarked
abstract class AclChangeHandler<Q extends ApiMessage, R extends ApiMessage> extends MetadataLeaderHandler<Q, R> {
    private final boolean hasAuthorizer;

    AclChangeHandler(MetadataLeader leader, boolean hasAuthorizer, BiFunction<AclChanges, Q, Outcome<R>> command) {
        super(leader, (controller, context, request) -> command.apply(controller.acls(context.permissions()), request));
        this.hasAuthorizer = hasAuthorizer;
    }

    @Override
    public final Access<Q, R> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public final CompletableFuture<R> handle(RequestContext context, Q request) {
        DescribeAclsHandler.requireAuthorizer(hasAuthorizer);
        return super.handle(context, request);
    }

    /** Returns the audit record of a created or deleted ACL. */
    static Change change(Acl acl, short errorCode) {
        return new Change(acl.pattern().type().name(), acl.pattern().name(), acl.describe(), errorCode);
    }
}
