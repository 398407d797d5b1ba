package io.flotilla.broker.api.balance;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.List;

/** SetBrokerState (32050): starts or ends the maintenance or decommission of a broker. */
public final class SetBrokerStateHandler extends MetadataLeaderHandler<SetBrokerStateRequest, SetBrokerStateResponse> {
    public SetBrokerStateHandler(MetadataLeader leader) {
        super(leader, (controller, request) -> controller.balance().setBrokerState(request));
    }

    @Override
    public Access<SetBrokerStateRequest, SetBrokerStateResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(SetBrokerStateRequest request, SetBrokerStateResponse response) {
        String state = BrokerState.of(request.state()).map(BrokerState::label).orElse("unknown state");
        return request.validateOnly()
                ? List.of()
                : List.of(Change.ofCluster("broker " + request.brokerId() + ": " + state, response.errorCode()));
    }
}
