package io.flotilla.broker.validation;

import io.flotilla.wire.record.BatchCheck;
import io.flotilla.wire.record.BatchLimits;
import io.flotilla.wire.record.RecordProbe;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The check on a broker whose schema registry is off: no batch passes. */
enum NoRegistry implements RecordChecker.Check {
    CHECK;

    @Override
    public @Nullable RecordProbe probe() {
        return null;
    }

    @Override
    public boolean passed() {
        return false;
    }

    @Override
    public CompletableFuture<BatchCheck> finish(ByteBuf batch, BatchLimits limits, String client) {
        return CompletableFuture.failedFuture(new IllegalStateException(
                "this broker has no schema.registry.listener; set it, or turn the topic's schema validation off"));
    }
}
