package io.flotilla.broker.features.cluster;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.cut.CutLeader;
import io.flotilla.broker.cut.CutParticipant;
import io.flotilla.broker.cut.LinkParticipant;
import io.flotilla.broker.cut.RequestCutHandler;
import io.flotilla.broker.cut.RequestedCuts;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Takes cuts for the mirror links of other clusters, and answers the steps of all cuts. */
@NullMarked
public final class CutComponent implements Component {
    private final List<Handler<?, ?>> handlers;

    /** @param backups answers the steps of a backup's cut */
    public CutComponent(
            BrokerParts parts,
            CutLeader leader,
            CutParticipant steps,
            Function<TakeCutRequest, CompletableFuture<TakeCutResponse>> backups) {
        LinkParticipant links = new LinkParticipant(parts.metadataLoop(), parts.metadata(), steps);
        this.handlers = List.of(
                new RequestCutHandler(
                        new RequestedCuts(leader),
                        parts.environment().scheduler().largeRequestLoop()),
                Handler.of(
                        TakeCutRequest.class,
                        Access.cluster(Operation.CLUSTER_ACTION),
                        (_, request) -> request.forLinks() ? links.handle(request) : backups.apply(request)));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return handlers;
    }
}
