package io.flotilla.broker.api.internal;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.ProducerIdBlockRequest;
import io.flotilla.wire.message.ProducerIdBlockResponse;

/** ProducerIdBlock, private: gives a broker producer ids to hand out. */
public final class ProducerIdBlockHandler
        extends MetadataLeaderHandler<ProducerIdBlockRequest, ProducerIdBlockResponse> {
    public ProducerIdBlockHandler(MetadataLeader leader, Clock clock) {
        super(leader, (controller, request) -> controller.allocateProducerIds(clock.millis()));
    }

    @Override
    public Access<ProducerIdBlockRequest, ProducerIdBlockResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }
}
