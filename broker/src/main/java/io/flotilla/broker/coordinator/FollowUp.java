package io.flotilla.broker.coordinator;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Work that an {@link Outcome} requests beyond its records and responses. The runtime drops it if the command fails. */
@NullMarked
public sealed interface FollowUp {
    /** Runs an action on the partition's loop once the outcome's records are committed; never if the machine ends first. */
    record AfterCommit(Runnable action) implements FollowUp {}

    /** Passes the machine, at once, a future of the commit of all records so far. It fails if the machine ends first. */
    record WatchCommit(Consumer<CompletableFuture<Void>> watcher) implements FollowUp {}

    /** See {@link Outcome#early}. */
    record EarlyResponse<R>(Delivery<R> delivery, CompletableFuture<Void> commit) implements FollowUp {}

    /**
     * Runs a command for a waiting caller right after the outcome's records are applied, so that both share a batch. The command may
     * defer its response again.
     */
    record Resume<R>(Held<R> caller, Supplier<Outcome<R>> command) implements FollowUp {}
}
