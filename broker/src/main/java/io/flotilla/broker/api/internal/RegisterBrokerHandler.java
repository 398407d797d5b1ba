package io.flotilla.broker.api.internal;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;

/** RegisterBroker, private: a broker that starts tells the metadata leader where it is. */
public final class RegisterBrokerHandler extends MetadataLeaderHandler<RegisterBrokerRequest, RegisterBrokerResponse> {
    public RegisterBrokerHandler(MetadataLeader leader) {
        super(ApiKey.REGISTER_BROKER, leader, ClusterController::registerBroker);
    }

    @Override
    public Access<RegisterBrokerRequest, RegisterBrokerResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public RegisterBrokerResponse error(
            RequestContext context, RegisterBrokerRequest request, ErrorCode error, String message) {
        return RegisterBrokerResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
