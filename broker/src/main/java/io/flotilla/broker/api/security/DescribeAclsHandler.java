package io.flotilla.broker.api.security;

import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeAclsRequest;
import io.flotilla.wire.message.DescribeAclsResponse;
import java.util.concurrent.CompletableFuture;

/**
 * DescribeAcls (29), versions 1 to 3: there are none, as everybody may do everything, and whoever asks is told so, as by a Kafka without an
 * authorizer. Programs that copy a cluster's settings ask for them in any case, and go on by that answer.
 */
public final class DescribeAclsHandler implements Handler<DescribeAclsRequest, DescribeAclsResponse> {
    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_ACLS;
    }

    @Override
    public CompletableFuture<DescribeAclsResponse> handle(RequestContext context, DescribeAclsRequest request) {
        throw new ApiException(ErrorCode.SECURITY_DISABLED, "There are no ACLs: everybody may do everything.");
    }

    @Override
    public DescribeAclsResponse error(
            RequestContext context, DescribeAclsRequest request, ErrorCode error, String message) {
        return DescribeAclsResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
