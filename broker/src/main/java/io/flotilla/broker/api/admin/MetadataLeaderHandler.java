package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.message.ApiMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Answers an API with one command to the metadata state machine. The API's schema must say {@code onController}. */
public abstract class MetadataLeaderHandler<Q extends ApiMessage, R extends ApiMessage> implements Handler<Q, R> {
    private final MetadataLeader leader;
    private final Command<Q, R> command;

    /** A command that depends on who sent the request. Runs on the metadata loop. */
    public interface Command<Q, R> {
        Outcome<R> apply(ClusterController controller, RequestContext context, Q request);
    }

    public MetadataLeaderHandler(MetadataLeader leader, BiFunction<ClusterController, Q, Outcome<R>> command) {
        this(leader, (controller, context, request) -> command.apply(controller, request));
    }

    public MetadataLeaderHandler(MetadataLeader leader, Command<Q, R> command) {
        this.leader = leader;
        this.command = command;
    }

    /** Returns the sender's partition mutation quota. From {@code firstVersionWithError} on, it refuses an excess instead of only throttling. */
    static MutationQuota mutationQuota(Quotas quotas, RequestContext context, short firstVersionWithError) {
        return quotas.mutations(context.principal(), context.clientId(), context.apiVersion() >= firstVersionWithError);
    }

    @Override
    public CompletableFuture<R> handle(RequestContext context, Q request) {
        return leader.run(controller -> command.apply(controller, context, request));
    }
}
