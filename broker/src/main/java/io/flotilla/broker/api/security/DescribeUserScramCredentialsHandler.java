package io.flotilla.broker.api.security;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeUserScramCredentialsRequest;
import io.flotilla.wire.message.DescribeUserScramCredentialsResponse;
import io.flotilla.wire.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.flotilla.wire.message.DescribeUserScramCredentialsResponse.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** DescribeUserScramCredentials (KIP-554): the mechanisms and iterations of users, never their salts or keys. */
@NullMarked
public final class DescribeUserScramCredentialsHandler
        implements Handler<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse> {
    private final MetadataCache metadata;

    public DescribeUserScramCredentialsHandler(MetadataCache metadata) {
        this.metadata = metadata;
    }

    @Override
    public Access<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeUserScramCredentialsResponse> handle(
            RequestContext context, DescribeUserScramCredentialsRequest request) {
        ScramUsers users = metadata.image().scramUsers();
        List<String> asked = names(request);
        Map<String, Result> results = new LinkedHashMap<>();
        for (String name : asked.isEmpty() ? users.byName().keySet() : asked) {
            results.put(
                    name,
                    results.containsKey(name)
                            ? failed(name, ErrorCode.DUPLICATE_RESOURCE, "The request names this user twice")
                            : describe(name, users));
        }
        return CompletableFuture.completedFuture(
                new DescribeUserScramCredentialsResponse(0, ErrorCode.NONE.code(), "", List.copyOf(results.values())));
    }

    @Override
    public DescribeUserScramCredentialsResponse error(
            RequestContext context, DescribeUserScramCredentialsRequest request, ErrorCode error, String message) {
        return new DescribeUserScramCredentialsResponse(
                0,
                error.code(),
                message,
                names(request).stream()
                        .map(name -> failed(name, error, message))
                        .toList());
    }

    private static List<String> names(DescribeUserScramCredentialsRequest request) {
        return request.users() == null
                ? List.of()
                : request.users().stream()
                        .map(DescribeUserScramCredentialsRequest.UserName::name)
                        .toList();
    }

    private static Result describe(String name, ScramUsers users) {
        List<CredentialInfo> credentials = users.credentials(name).values().stream()
                .map(credential -> new CredentialInfo(credential.mechanism(), credential.iterations()))
                .toList();
        return credentials.isEmpty()
                ? failed(name, ErrorCode.RESOURCE_NOT_FOUND, "The user has no SCRAM credential")
                : new Result(name, ErrorCode.NONE.code(), "", credentials);
    }

    private static Result failed(String name, ErrorCode error, String message) {
        return new Result(name, error.code(), message, List.of());
    }
}
