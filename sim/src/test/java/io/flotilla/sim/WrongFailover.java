package io.flotilla.sim;

import io.flotilla.broker.Broker;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.ledger.Ledger;

/** A standby that loses records which it had copied. */
final class WrongFailover {
    private WrongFailover() {}

    /** Deletes the ledger's first note once its mirror is open. No group reads the notes, so only the bound of the loss can object. */
    static void dropABatch(Broker broker) {
        for (Replica replica : broker.replicas().all()) {
            MirrorTopic mirror = broker.image().mirrors().topic(replica.id().topicId());
            if (mirror != null
                    && mirror.stage() == MirrorStage.PROMOTED
                    && replica.name().equals(Ledger.NOTES.toString())
                    && replica.isLeading()
                    && replica.logStartOffset() == 0
                    && replica.log().committedIndex() == replica.log().lastIndex()) {
                replica.loop().execute(() -> replica.retention().deleteBelow(1, Long.MAX_VALUE / 2, result -> {}));
            }
        }
    }
}
