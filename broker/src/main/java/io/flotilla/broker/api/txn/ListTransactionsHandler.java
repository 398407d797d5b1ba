package io.flotilla.broker.api.txn;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.Transaction;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TransactionState;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** ListTransactions: the transactional ids that this broker coordinates (KIP-664). v1 filters by duration, v2 by an RE2 pattern. */
@NullMarked
public final class ListTransactionsHandler implements Handler<ListTransactionsRequest, ListTransactionsResponse> {
    private final TransactionCoordinators coordinators;
    private final Clock clock;
    private final RegexWorkers regexes;

    /** Creates the handler. Patterns are matched on {@code matching}, since a slow one would hold up the coordinators' loops. */
    public ListTransactionsHandler(TransactionCoordinators coordinators, Clock clock, Executor matching) {
        this.regexes = new RegexWorkers(matching);
        this.coordinators = coordinators;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<ListTransactionsResponse> handle(RequestContext context, ListTransactionsRequest request) {
        String pattern = Objects.requireNonNullElse(request.transactionalIdPattern(), "");
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        Set<String> states = new LinkedHashSet<>(request.stateFilters());
        long now = clock.millis();
        BiPredicate<String, Transaction> filter = (id, transaction) -> (producers.isEmpty()
                        || producers.contains(transaction.producerId()))
                && (states.isEmpty() || states.contains(transaction.state().title()))
                && (request.durationFilter() < 0 || now - transaction.startedMs() > request.durationFilter())
                && context.permissions().has(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
        return coordinators
                .readAll(machine -> machine.list(filter))
                .thenCompose(found -> matching(context, pattern, found).thenApply(ids -> response(found, states, ids)))
                .exceptionally(failure -> error(context, request, errorOf(failure), ""));
    }

    private CompletableFuture<Predicate<String>> matching(
            RequestContext context, String pattern, List<Map<String, Transaction>> found) {
        if (pattern.isEmpty()) {
            return CompletableFuture.completedFuture(id -> true);
        }
        Stream<String> ids = found.stream().flatMap(partition -> partition.keySet().stream());
        return regexes.client(context.principal().toString(), context.clientAddress())
                .filter(pattern, ids.iterator(), id -> true)
                .thenApply(matched -> new HashSet<>(matched)::contains);
    }

    private static ErrorCode errorOf(Throwable failure) {
        if (failure.getCause() instanceof IllegalArgumentException) {
            return ErrorCode.INVALID_REGULAR_EXPRESSION;
        }
        return failure.getCause() instanceof RejectedExecutionException
                ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                : CoordinatorException.errorOf(failure);
    }

    @Override
    public Access<ListTransactionsRequest, ListTransactionsResponse> access() {
        return Access.checkedByHandler();
    }

    private static ListTransactionsResponse response(
            List<Map<String, Transaction>> found, Set<String> stateFilters, Predicate<String> ids) {
        List<String> unknown = new ArrayList<>(stateFilters);
        unknown.removeAll(Arrays.stream(TransactionState.values())
                .map(TransactionState::title)
                .toList());
        List<ListTransactionsResponse.Transaction> listed = new ArrayList<>();
        for (Map<String, Transaction> partition : found) {
            partition.forEach((id, transaction) -> {
                if (ids.test(id)) {
                    listed.add(new ListTransactionsResponse.Transaction(
                            id, transaction.producerId(), transaction.state().title()));
                }
            });
        }
        return ListTransactionsResponse.builder()
                .unknownStateFilters(unknown)
                .transactionStates(listed)
                .build();
    }
}
