package io.flotilla.broker.validation;

import io.flotilla.broker.config.SchemaValidation;
import io.flotilla.wire.record.BatchCheck;
import io.flotilla.wire.record.BatchLimits;
import io.flotilla.wire.record.RecordProbe;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks the records that clients produce to topics with schema validation. Called on any event loop, so nothing may block. */
public interface RecordChecker {
    /** Starts the check of one batch. */
    Check begin(String topic, SchemaValidation settings);

    /** The check of one batch: a quick part on the event loop, and a slow part if that does not suffice. */
    interface Check {
        /** Sees the records while the broker validates the batch, which may be on a worker; null if it need not. */
        @Nullable
        RecordProbe probe();

        /** Whether the probe saw enough to accept the batch. */
        boolean passed();

        /**
         * Judges a batch that has not {@linkplain #passed passed}. A connection has one such call running at a time.
         *
         * @param batch well-formed; readable until the result completes, and not to be changed or released
         * @param client the same for all connections of one user from one address
         * @return completes on any thread within a bounded time. A failure's message reaches the producer, which retries
         */
        CompletableFuture<BatchCheck> finish(ByteBuf batch, BatchLimits limits, String client);
    }
}
