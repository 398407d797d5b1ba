package io.flotilla.sim;

import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UnregisterBrokerResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker that the cluster has forgotten while it could not be reached, and that was not gone. */
class UnregisteredBrokerTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    /** Nobody sends it metadata any more, by which it would know. */
    @Test
    void registersAgainWhenItIsBack() {
        cluster.start(4);
        for (int id = 1; id <= 3; id++) {
            cluster.network.block(SimBroker.host(id), SimBroker.host(4));
            cluster.network.block(SimBroker.host(4), SimBroker.host(id));
        }
        // Refused as long as it is taken for alive.
        cluster.runUntil(() -> cluster.ask(
                        new UnregisterBrokerRequest(4),
                        UnregisterBrokerResponse.class,
                        UnregisterBrokerResponse::errorCode)
                == ErrorCode.NONE);
        cluster.runUntil(() -> !cluster.image(1).brokers().containsKey(4));
        cluster.network.unblockAll();
        cluster.runUntil(() -> cluster.image(1).brokers().containsKey(4)
                && cluster.image(4).offset() == cluster.image(1).offset());
    }
}
