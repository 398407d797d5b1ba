package io.flotilla.broker.request;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands between every request and its handler: enforces the handler's {@link Access} and writes the audit log. A forwarded request
 * passes it on the broker that answers. Thread-safe.
 */
@NullMarked
public final class Gatekeeper {
    /** Allows everything and records nothing. */
    public static final Gatekeeper OFF = new Gatekeeper(null, AuditLog.OFF);

    private final @Nullable Authorizer authorizer;
    private final AuditLog audit;
    private final boolean audits;

    /** Creates a gatekeeper; without an authorizer it allows everything. */
    public Gatekeeper(@Nullable Authorizer authorizer, AuditLog audit) {
        this.authorizer = authorizer;
        this.audit = audit;
        this.audits = !audit.equals(AuditLog.OFF);
    }

    /** Returns the rights of a caller that comes by another protocol than Kafka's. */
    public Permissions permissions(AuditEvent.Caller caller) {
        return new Permissions(
                authorizer,
                new Requester(caller.principal(), caller.groups(), caller.address()),
                (operation, type, name, group) ->
                        audit.record(new AuditEvent.Denied(caller, operation, type, name, group)));
    }

    /** Records what such a caller did. */
    public void record(AuditEvent event) {
        audit.record(event);
    }

    /** Whether the request must wait for the ACLs to load. */
    boolean isTooEarly(Access<?, ?> access, RequestContext context) {
        return authorizer != null
                && !authorizer.isLoaded()
                && !access.isOpen()
                && !authorizer.isSuperUser(context.principal(), context.groups());
    }

    /** Has the handler answer what the sender may ask. Never throws: failures come back in the future. */
    <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> pass(
            Handler<Q, R> handler, Access<Q, R> access, RequestContext context, Q request) {
        if (authorizer == null || authorizer.isSuperUser(context.principal(), context.groups())) {
            return run(handler, context, request);
        }
        if (isTooEarly(access, context)) {
            // Only forwarded requests get here; their broker retries on this error.
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.NOT_CONTROLLER, "the metadata leader has not loaded the ACLs yet"));
        }
        RequestContext checked = context.with(new Permissions(
                authorizer,
                context.requester(),
                (operation, type, name, group) -> audit.record(
                        new AuditEvent.Denied(context.caller(handler.api()), operation, type, name, group))));
        try {
            return access.enforce(handler, checked, request, allowed -> run(handler, checked, allowed));
        } catch (RuntimeException | OutOfMemoryError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private <Q extends ApiMessage, R extends ApiMessage> CompletableFuture<R> run(
            Handler<Q, R> handler, RequestContext context, Q request) {
        CompletableFuture<R> answer = handler.attempt(context, request);
        if (!audits || isRoutine(handler.api(), context.principal())) {
            return answer;
        }
        return answer.whenComplete((response, thrown) -> {
            // A failure is recorded too: a change that timed out may still take effect.
            R outcome = thrown == null ? response : failure(handler, context, request, thrown);
            for (Change change : handler.changes(context, request, outcome)) {
                audit.record(new AuditEvent.Changed(context.caller(handler.api()), change));
            }
        });
    }

    /** The data path, and what brokers do by themselves: a client's request that causes it is recorded instead. */
    private static boolean isRoutine(ApiKey api, Principal principal) {
        return api == ApiKey.PRODUCE || api == ApiKey.FETCH || principal.equals(Principal.BROKER);
    }

    private static <Q extends ApiMessage, R extends ApiMessage> R failure(
            Handler<Q, R> handler, RequestContext context, Q request, Throwable thrown) {
        ErrorCode error = Futures.cause(thrown) instanceof ApiException e ? e.error() : ErrorCode.UNKNOWN_SERVER_ERROR;
        return handler.error(context, request, error, error.message());
    }
}
