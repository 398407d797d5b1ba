package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UnregisterBrokerResponse;
import java.util.List;

/**
 * UnregisterBroker (KIP-631): the cluster forgets a broker that is gone for good. Unlike Kafka, it refuses that of one that is alive
 * or has replicas: what is on its disks could not be told from what is outdated when it comes back.
 */
public final class UnregisterBrokerHandler
        extends MetadataLeaderHandler<UnregisterBrokerRequest, UnregisterBrokerResponse> {
    public UnregisterBrokerHandler(MetadataLeader leader) {
        super(leader, ClusterController::unregisterBroker);
    }

    @Override
    public Access<UnregisterBrokerRequest, UnregisterBrokerResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(UnregisterBrokerRequest request, UnregisterBrokerResponse response) {
        return List.of(Change.ofCluster("broker " + request.brokerId(), response.errorCode()));
    }
}
