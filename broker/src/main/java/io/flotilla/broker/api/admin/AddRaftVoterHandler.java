package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddRaftVoterRequest;
import io.flotilla.wire.message.AddRaftVoterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * AddRaftVoter (KIP-853): a registered broker becomes a voter of the metadata group. v0 is answered when it votes, v1 may ask to
 * be answered as soon as the wish is committed. Listeners are known from the broker's registration.
 */
public final class AddRaftVoterHandler extends MetadataLeaderHandler<AddRaftVoterRequest, AddRaftVoterResponse> {
    private final VoterChanges changes;

    public AddRaftVoterHandler(MetadataLeader leader, VoterChanges changes) {
        super(leader, ClusterController::addVoter);
        this.changes = changes;
    }

    @Override
    public CompletableFuture<AddRaftVoterResponse> handle(RequestContext context, AddRaftVoterRequest request) {
        return super.handle(context, request).thenCompose(response -> {
            if (response.errorCode() != ErrorCode.NONE.code() || !request.ackWhenCommitted()) {
                return CompletableFuture.completedFuture(response);
            }
            return changes.await(
                    context.loop(),
                    request.voterId(),
                    true,
                    request.timeoutMs(),
                    response,
                    (code, message) -> error(context, request, code, message));
        });
    }

    @Override
    public Access<AddRaftVoterRequest, AddRaftVoterResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(AddRaftVoterRequest request, AddRaftVoterResponse response) {
        return List.of(Change.ofCluster("voter " + request.voterId(), response.errorCode()));
    }
}
