package io.flotilla.broker.request;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The rights that an API needs. Each {@link Handler} declares them, and the dispatcher enforces them before the handler runs. A denied
 * request, or its denied part, is answered by {@link Handler#error}. Immutable.
 *
 * @param <Q> the request
 * @param <R> the response
 */
@NullMarked
public final class Access<Q extends ApiMessage, R extends ApiMessage> {
    /** Decides on a request, or on one of the resources that it names. */
    @FunctionalInterface
    public interface Rule<T> {
        /** Returns NONE to allow, or else the error for the client. */
        ErrorCode check(Permissions permissions, T subject);
    }

    /** One stage of the checks; it passes what it allows to the next. */
    @FunctionalInterface
    private interface Stage<Q extends ApiMessage, R extends ApiMessage> {
        CompletableFuture<R> run(
                Handler<Q, R> handler, RequestContext context, Q request, Function<Q, CompletableFuture<R>> next);
    }

    private enum Kind {
        OPEN,
        CHECKED,
        UNDECLARED
    }

    private final Kind kind;
    private final Stage<Q, R> stage;

    private Access(Kind kind, Stage<Q, R> stage) {
        this.kind = kind;
        this.stage = stage;
    }

    /** Needs no right, and is served before the ACLs are loaded: version negotiation and authentication. */
    public static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> open() {
        return new Access<>(Kind.OPEN, (handler, context, request, next) -> next.apply(request));
    }

    /**
     * The handler checks each resource itself with {@link RequestContext#permissions}. For APIs whose resources only the handler knows:
     * listings, topic ids, fetch sessions.
     */
    public static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> checkedByHandler() {
        return new Access<>(Kind.CHECKED, (handler, context, request, next) -> next.apply(request));
    }

    /** Needs a right on the cluster. */
    public static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> cluster(Operation operation) {
        return resource(operation, ResourceType.CLUSTER, request -> ResourceType.CLUSTER_NAME);
    }

    /** Needs a right on the one resource that the request names. */
    public static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> resource(
            Operation operation, ResourceType type, Function<Q, String> name) {
        return require(right(operation, type, name));
    }

    /** Allows or denies the whole request by a rule. */
    public static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> require(Rule<Q> rule) {
        return new Access<>(Kind.CHECKED, (handler, context, request, next) -> {
            ErrorCode error = rule.check(context.permissions(), request);
            return error == ErrorCode.NONE
                    ? next.apply(request)
                    : CompletableFuture.failedFuture(new ApiException(error, error.message()));
        });
    }

    /**
     * Decides on each of the resources that a request names. The handler sees only the allowed ones, so it cannot reveal anything
     * about the others.
     *
     * @param items the resources of a request
     * @param narrow returns a copy of the request with only the given resources
     * @param merge joins the responses to two such copies
     */
    public static <Q extends ApiMessage, R extends ApiMessage, T> Access<Q, R> each(
            Function<Q, List<T>> items, Rule<T> rule, BiFunction<Q, List<T>, Q> narrow, BinaryOperator<R> merge) {
        return new Access<>(Kind.CHECKED, (handler, context, request, next) -> {
            List<T> allowed = new ArrayList<>();
            EnumMap<ErrorCode, List<T>> denied = new EnumMap<>(ErrorCode.class);
            for (T item : items.apply(request)) {
                ErrorCode error = rule.check(context.permissions(), item);
                (error == ErrorCode.NONE ? allowed : denied.computeIfAbsent(error, key -> new ArrayList<>())).add(item);
            }
            if (denied.isEmpty()) {
                return next.apply(request);
            }
            R refusals = denied.entrySet().stream()
                    .map(part -> handler.error(
                            context,
                            narrow.apply(request, part.getValue()),
                            part.getKey(),
                            part.getKey().message()))
                    .reduce(merge)
                    .orElseThrow();
            return allowed.isEmpty()
                    ? CompletableFuture.completedFuture(refusals)
                    : next.apply(narrow.apply(request, allowed)).thenApply(answer -> merge.apply(answer, refusals));
        });
    }

    /** Applies two declarations, the first one first. */
    public static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> both(
            Access<Q, R> first, Access<Q, R> second) {
        return new Access<>(
                Kind.CHECKED,
                (handler, context, request, next) -> first.stage.run(
                        handler, context, request, allowed -> second.stage.run(handler, context, allowed, next)));
    }

    /** Returns the rule that demands one right on a named resource. */
    public static <T> Rule<T> right(Operation operation, ResourceType type, Function<T, String> name) {
        return (permissions, subject) ->
                permissions.check(operation, type, name.apply(subject)) ? ErrorCode.NONE : type.denial();
    }

    /**
     * Checks a right from within a handler.
     *
     * @throws ApiException with the resource type's authorization error, if the sender lacks the right
     */
    public static void demand(RequestContext context, Operation operation, ResourceType type, String name) {
        if (!context.permissions().check(operation, type, name)) {
            throw new ApiException(type.denial(), type.denial().message());
        }
    }

    /** Returns the elements of two lists, for merging responses. */
    public static <T> List<T> concat(List<T> first, List<T> second) {
        List<T> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    /** Denies everyone but brokers and super users, so that a forgotten declaration opens nothing. */
    static <Q extends ApiMessage, R extends ApiMessage> Access<Q, R> undeclared() {
        Access<Q, R> denied = require((permissions, request) -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        return new Access<>(Kind.UNDECLARED, denied.stage);
    }

    boolean isDeclared() {
        return kind != Kind.UNDECLARED;
    }

    boolean isOpen() {
        return kind == Kind.OPEN;
    }

    /** Checks the request against the context's permissions, and passes what is allowed to {@code next}. */
    CompletableFuture<R> enforce(
            Handler<Q, R> handler, RequestContext context, Q request, Function<Q, CompletableFuture<R>> next) {
        return stage.run(handler, context, request, next);
    }
}
