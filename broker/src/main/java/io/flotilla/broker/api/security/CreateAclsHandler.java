package io.flotilla.broker.api.security;

import io.flotilla.broker.controller.AclChanges;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateAclsResponse;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** CreateAcls (30), versions 1 to 3. */
@NullMarked
public final class CreateAclsHandler extends AclChangeHandler<CreateAclsRequest, CreateAclsResponse> {

    /** Creates the handler; {@code enabled} tells whether this broker has an authorizer. */
    public CreateAclsHandler(MetadataLeader leader, boolean enabled) {
        super(leader, enabled, AclChanges::create);
    }

    @Override
    public List<Change> changes(CreateAclsRequest request, CreateAclsResponse response) {
        return IntStream.range(0, request.creations().size())
                .mapToObj(i -> change(
                        request.creations().get(i), response.results().get(i).errorCode()))
                .toList();
    }

    private static Change change(CreateAclsRequest.Creation creation, short errorCode) {
        try {
            return change(AclChanges.parse(creation), errorCode);
        } catch (IllegalArgumentException e) {
            return new Change("UNKNOWN", creation.resourceName(), "invalid ACL", errorCode);
        }
    }

    @Override
    public CreateAclsResponse error(
            RequestContext context, CreateAclsRequest request, ErrorCode error, String message) {
        return new CreateAclsResponse(
                0,
                Collections.nCopies(request.creations().size(), new CreateAclsResponse.Result(error.code(), message)));
    }
}
