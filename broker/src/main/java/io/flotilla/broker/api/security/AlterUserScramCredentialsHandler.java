package io.flotilla.broker.api.security;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.message.AlterUserScramCredentialsResponse;
import io.flotilla.wire.message.AlterUserScramCredentialsResponse.Result;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** AlterUserScramCredentials (KIP-554): creates, replaces and deletes the credentials of users. */
@NullMarked
public final class AlterUserScramCredentialsHandler
        extends MetadataLeaderHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> {
    public AlterUserScramCredentialsHandler(MetadataLeader leader, RandomSource random) {
        super(
                leader,
                (controller, context, request) -> controller.alterUsers(
                        request, random.secretBytes(ScramUsers.KEY_BYTES), context.permissions()));
    }

    @Override
    public Access<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(AlterUserScramCredentialsRequest request, AlterUserScramCredentialsResponse response) {
        Map<String, Set<String>> actions = actionsByUser(request);
        return response.results().stream()
                .map(result -> new Change(
                        "USER",
                        result.user(),
                        String.join(", ", actions.getOrDefault(result.user(), Set.of())),
                        result.errorCode()))
                .toList();
    }

    @Override
    public AlterUserScramCredentialsResponse error(
            RequestContext context, AlterUserScramCredentialsRequest request, ErrorCode error, String message) {
        return new AlterUserScramCredentialsResponse(
                0,
                actionsByUser(request).keySet().stream()
                        .map(user -> new Result(user, error.code(), message))
                        .toList());
    }

    private static Map<String, Set<String>> actionsByUser(AlterUserScramCredentialsRequest request) {
        Map<String, Set<String>> actions = new LinkedHashMap<>();
        request.deletions().forEach(deletion -> add(actions, deletion.name(), "delete ", deletion.mechanism()));
        request.upsertions().forEach(upsertion -> add(actions, upsertion.name(), "set ", upsertion.mechanism()));
        request.upsertions().stream()
                .filter(Upsertion::closeConnections)
                .forEach(upsertion -> add(actions, upsertion.name(), "close connections"));
        return actions;
    }

    private static void add(Map<String, Set<String>> actions, String user, String verb, byte type) {
        String mechanism =
                ScramMechanism.ofType(type).map(ScramMechanism::mechanismName).orElse("an unknown mechanism");
        add(actions, user, verb + mechanism);
    }

    private static void add(Map<String, Set<String>> actions, String user, String action) {
        actions.computeIfAbsent(user, first -> new LinkedHashSet<>()).add(action);
    }
}
