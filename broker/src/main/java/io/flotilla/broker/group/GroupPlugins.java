package io.flotilla.broker.group;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.MetadataImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The group types beside classic, and what they need from the broker; see {@link GroupContext}.
 *
 * @param refreshed completes once {@code metadata} has all that was committed before the call; fails if that cannot be confirmed
 * @param types each creates its type's part of a new machine
 */
@NullMarked
public record GroupPlugins(
        Supplier<MetadataImage> metadata,
        Supplier<CompletableFuture<Void>> refreshed,
        Executor background,
        Recoveries recoveries,
        LogBounds logs,
        List<Function<GroupContext, GroupType>> types) {
    /** Classic groups only. */
    public static final GroupPlugins NONE = new GroupPlugins(
            () -> MetadataImage.EMPTY, Futures::done, Runnable::run, Recoveries.NONE, LogBounds.NONE, List.of());
}
