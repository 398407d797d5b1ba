package io.flotilla.registry.api;

import io.flotilla.broker.monitor.RegistryLimits;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.registry.rules.Capacity;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.RegistryLimit;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells the health check which limits are nearly reached, and by which subject. Thread-safe.
 *
 * @param searches where it may walk all versions
 */
public record LimitReport(Supplier<RegistryState> current, Capacity capacity, ParsedSchemas parsed, Executor searches)
        implements RegistryLimits {
    /** The alert FlotillaRegistryFilling has the same threshold. */
    private static final int WARNING_PERCENT = 80;

    @Override
    public CompletableFuture<List<RegistryLimit>> nearlyReached(Principal user, Permissions permissions) {
        RegistryState state = current.get();
        Rights rights = new Rights(user, permissions, parsed);
        List<Capacity.Use> high = capacity.uses(state).stream()
                .filter(use -> use.percent() >= WARNING_PERCENT)
                .toList();
        return CompletableFuture.supplyAsync(
                () -> high.stream().map(use -> describe(use, state, rights)).toList(),
                high.isEmpty() ? Runnable::run : searches);
    }

    private static RegistryLimit describe(Capacity.Use use, RegistryState state, Rights rights) {
        record Share(Subject subject, long used) {}
        Share largest = Stream.concat(state.subjects().stream(), state.configured().stream())
                .map(subject -> new Share(subject, use.bySubject().applyAsLong(subject)))
                .max(Comparator.comparingLong(Share::used))
                .orElse(new Share(Subject.GLOBAL, 0));
        boolean named = largest.used() > 0 && rights.mayRead(state, largest.subject());
        return new RegistryLimit(
                use.property(),
                use.unit(),
                use.used(),
                use.limit(),
                named ? largest.subject().toString() : "",
                largest.used());
    }
}
