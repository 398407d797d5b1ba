package io.flotilla.broker.api.internal;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;

/** RegisterBroker, private: a broker that starts tells the metadata leader where it is. */
public final class RegisterBrokerHandler extends MetadataLeaderHandler<RegisterBrokerRequest, RegisterBrokerResponse> {
    public RegisterBrokerHandler(MetadataLeader leader) {
        super(leader, ClusterController::registerBroker);
    }

    @Override
    public Access<RegisterBrokerRequest, RegisterBrokerResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }
}
