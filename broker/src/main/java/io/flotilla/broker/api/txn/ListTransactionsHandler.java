package io.flotilla.broker.api.txn;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.Transaction;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TransactionState;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** ListTransactions: the transactional ids that this broker coordinates (KIP-664). v1 filters by duration, v2 by an RE2 pattern. */
@NullMarked
public final class ListTransactionsHandler implements Handler<ListTransactionsRequest, ListTransactionsResponse> {
    private static final int MAX_PATTERN_SIZE = 1_000_000;
    private static final Pattern REPETITION = Pattern.compile("(\\)?)\\{(?:\\d+,)?(\\d{1,4}),?}");

    private final TransactionCoordinators coordinators;
    private final Clock clock;

    public ListTransactionsHandler(TransactionCoordinators coordinators, Clock clock) {
        this.coordinators = coordinators;
        this.clock = clock;
    }

    @Override
    public ApiKey api() {
        return ApiKey.LIST_TRANSACTIONS;
    }

    @Override
    public CompletableFuture<ListTransactionsResponse> handle(RequestContext context, ListTransactionsRequest request) {
        Predicate<String> ids = idFilter(request.transactionalIdPattern());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        Set<String> states = new LinkedHashSet<>(request.stateFilters());
        long now = clock.millis();
        BiPredicate<String, Transaction> filter = (id, transaction) -> (producers.isEmpty()
                        || producers.contains(transaction.producerId()))
                && (states.isEmpty() || states.contains(transaction.state().title()))
                && (request.durationFilter() < 0 || now - transaction.startedMs() > request.durationFilter())
                && context.permissions().has(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)
                && ids.test(id);
        return coordinators
                .readAll(machine -> machine.list(filter))
                .handle((found, failure) -> failure == null
                        ? response(found, states)
                        : error(context, request, CoordinatorException.errorOf(failure), ""));
    }

    @Override
    public Access<ListTransactionsRequest, ListTransactionsResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public ListTransactionsResponse error(
            RequestContext context, ListTransactionsRequest request, ErrorCode error, String message) {
        return ListTransactionsResponse.builder().errorCode(error.code()).build();
    }

    private static ListTransactionsResponse response(List<Map<String, Transaction>> found, Set<String> stateFilters) {
        List<String> unknown = new ArrayList<>(stateFilters);
        unknown.removeAll(Arrays.stream(TransactionState.values())
                .map(TransactionState::title)
                .toList());
        List<ListTransactionsResponse.Transaction> listed = new ArrayList<>();
        for (Map<String, Transaction> partition : found) {
            partition.forEach((id, transaction) -> listed.add(new ListTransactionsResponse.Transaction(
                    id, transaction.producerId(), transaction.state().title())));
        }
        return ListTransactionsResponse.builder()
                .unknownStateFilters(unknown)
                .transactionStates(listed)
                .build();
    }

    private static Predicate<String> idFilter(@Nullable String pattern) {
        if (pattern == null || pattern.isEmpty()) {
            return id -> true;
        }
        if (maxCompiledSize(pattern) > MAX_PATTERN_SIZE) {
            throw new ApiException(ErrorCode.INVALID_REGULAR_EXPRESSION, "The pattern has too many repetitions");
        }
        try {
            return Pattern.compile(pattern)::matches;
        } catch (PatternSyntaxException e) {
            throw new ApiException(ErrorCode.INVALID_REGULAR_EXPRESSION, e.getDescription());
        }
    }

    /** RE2/J unrolls counted repetitions without a limit, so a short pattern with nested ones could fill the heap. */
    private static double maxCompiledSize(String pattern) {
        double ofGroups = 1;
        int ofAtoms = 1;
        Matcher repetition = REPETITION.matcher(pattern);
        while (repetition.find()) {
            int count = Math.max(1, Integer.parseInt(repetition.group(2)));
            if (repetition.group(1).isEmpty()) {
                ofAtoms = Math.max(ofAtoms, count);
            } else {
                ofGroups *= count;
            }
        }
        return ofGroups * ofAtoms * pattern.length();
    }
}
