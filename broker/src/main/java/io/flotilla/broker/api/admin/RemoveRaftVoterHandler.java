package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import io.flotilla.wire.message.RemoveRaftVoterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** RemoveRaftVoter (KIP-853): a voter of the metadata group only follows it from now on. Answered when that is so. */
public final class RemoveRaftVoterHandler
        extends MetadataLeaderHandler<RemoveRaftVoterRequest, RemoveRaftVoterResponse> {
    private static final long TIMEOUT_MS = 10_000;

    private final VoterChanges changes;

    public RemoveRaftVoterHandler(MetadataLeader leader, VoterChanges changes) {
        super(leader, ClusterController::removeVoter);
        this.changes = changes;
    }

    @Override
    public CompletableFuture<RemoveRaftVoterResponse> handle(RequestContext context, RemoveRaftVoterRequest request) {
        return super.handle(context, request).thenCompose(response -> {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                return CompletableFuture.completedFuture(response);
            }
            return changes.await(
                    context.loop(),
                    request.voterId(),
                    false,
                    TIMEOUT_MS,
                    response,
                    (code, message) -> error(context, request, code, message));
        });
    }

    @Override
    public Access<RemoveRaftVoterRequest, RemoveRaftVoterResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(RemoveRaftVoterRequest request, RemoveRaftVoterResponse response) {
        return List.of(Change.ofCluster("voter " + request.voterId(), response.errorCode()));
    }
}
