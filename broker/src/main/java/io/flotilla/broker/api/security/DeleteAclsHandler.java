package io.flotilla.broker.api.security;

import io.flotilla.broker.api.admin.MetadataLeader;
import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteAclsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** DeleteAcls (31), versions 1 to 3. */
@NullMarked
public final class DeleteAclsHandler extends MetadataLeaderHandler<DeleteAclsRequest, DeleteAclsResponse> {
    private final boolean enabled;

    /** Creates the handler; {@code enabled} tells whether this broker has an authorizer. */
    public DeleteAclsHandler(MetadataLeader leader, boolean enabled) {
        super(ApiKey.DELETE_ACLS, leader, (controller, request) -> controller
                .acls()
                .delete(request));
        this.enabled = enabled;
    }

    @Override
    public Access<DeleteAclsRequest, DeleteAclsResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public CompletableFuture<DeleteAclsResponse> handle(RequestContext context, DeleteAclsRequest request) {
        DescribeAclsHandler.requireAuthorizer(enabled);
        return super.handle(context, request);
    }

    @Override
    public List<Change> changes(DeleteAclsRequest request, DeleteAclsResponse response) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < request.filters().size(); i++) {
            DeleteAclsResponse.FilterResult result = response.filterResults().get(i);
            if (result.errorCode() != ErrorCode.NONE.code()) {
                changes.add(Change.ofCluster(request.filters().get(i).toString(), result.errorCode()));
            }
            for (DeleteAclsResponse.MatchingAcl match : result.matchingAcls()) {
                Acl acl = Acl.of(
                        match.resourceType(),
                        match.resourceName(),
                        match.patternType(),
                        match.principal(),
                        match.host(),
                        match.operation(),
                        match.permissionType());
                changes.add(new Change(
                        acl.pattern().type().name(), acl.pattern().name(), acl.describe(), match.errorCode()));
            }
        }
        return changes;
    }

    @Override
    public DeleteAclsResponse error(
            RequestContext context, DeleteAclsRequest request, ErrorCode error, String message) {
        return new DeleteAclsResponse(
                0,
                Collections.nCopies(
                        request.filters().size(),
                        new DeleteAclsResponse.FilterResult(error.code(), message, List.of())));
    }
}
