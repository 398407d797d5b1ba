package io.flotilla.broker.api.security;

import io.flotilla.broker.controller.AclChanges;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteAclsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** DeleteAcls (31), versions 1 to 3. */
@NullMarked
public final class DeleteAclsHandler extends AclChangeHandler<DeleteAclsRequest, DeleteAclsResponse> {
    /** Creates the handler; {@code enabled} tells whether this broker has an authorizer. */
    public DeleteAclsHandler(MetadataLeader leader, boolean enabled) {
        super(leader, enabled, AclChanges::delete);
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
                changes.add(change(acl, match.errorCode()));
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
