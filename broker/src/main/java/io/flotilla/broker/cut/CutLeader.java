package io.flotilla.broker.cut;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.request.ControllerClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What all {@link CutAttempt}s of one broker share. Use it on the metadata loop. */
public final class CutLeader {
    final EventLoop loop;
    final ControllerClient client;
    final LeaderTable leaders;

    private final Environment environment;
    private final MetadataCache metadata;
    private final MetadataLeader controller;

    private CompletableFuture<?> lastTurn = Futures.done();

    /** @param loop the metadata loop */
    public CutLeader(
            EventLoop loop,
            Environment environment,
            MetadataCache metadata,
            MetadataLeader controller,
            ControllerClient client,
            LeaderTable leaders) {
        this.loop = loop;
        this.environment = environment;
        this.metadata = metadata;
        this.controller = controller;
        this.client = client;
        this.leaders = leaders;
    }

    /** Starts an attempt once the earlier ones have ended, because a coordinator holds its commits for only one cut at a time. */
    public <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<T> result = lastTurn.thenCompose(_ -> attempt.get());
        lastTurn = result.handleAsync((_, _) -> true, loop);
        return result;
    }

    /** Fails with NOT_CONTROLLER unless a majority confirms that this broker leads the metadata. Completes on any thread. */
    CompletableFuture<?> confirm() {
        return controller.run(_ -> Outcome.read(true));
    }

    MetadataImage image() {
        return metadata.image();
    }

    long newCutId() {
        return environment.random().newGenerator().nextLong(1, Long.MAX_VALUE);
    }

    long nanoTime() {
        return environment.clock().nanoTime();
    }
}
