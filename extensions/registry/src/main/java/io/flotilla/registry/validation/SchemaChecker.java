package io.flotilla.registry.validation;

import io.flotilla.broker.config.SchemaValidation;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.wire.record.BatchCheck;
import io.flotilla.wire.record.BatchLimits;
import io.flotilla.wire.record.BatchValidator;
import io.flotilla.wire.record.RecordProbe;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Validates produced batches. Ids that this broker knows pass on the event loop. Every other batch is read again on a worker, and
 * an id is refused only by a state that is newer than the batch. Waiting for that state takes no thread. Thread-safe.
 */
public final class SchemaChecker implements RecordChecker {
    /** Each connection has at most one. */
    private static final int MAX_WAITING_BATCHES = 4096;

    private static final ThreadLocal<BatchValidator> VALIDATORS = ThreadLocal.withInitial(BatchValidator::new);

    private final RecentState recent;
    private final Scan.Services services;
    private final FairWorkers workers;

    /** Uses {@code threads} threads of the pool. */
    public SchemaChecker(RecentState recent, ParsedSchemas parsed, Clock clock, Executor pool, int threads) {
        this.recent = recent;
        this.services = new Scan.Services(new Subjects(parsed), parsed, clock);
        this.workers = new FairWorkers(pool, threads, MAX_WAITING_BATCHES);
    }

    @Override
    public Check begin(String topic, SchemaValidation settings) {
        return new BatchJudge(topic, settings);
    }

    private final class BatchJudge implements Check {
        private final String topic;
        private final SchemaValidation settings;
        private final long arrivedNanos = services.clock().nanoTime();
        private final @Nullable Scan quick;

        BatchJudge(String topic, SchemaValidation settings) {
            this.topic = topic;
            this.settings = settings;
            RecentState.Snapshot known = settings.payloads() ? null : recent.at(arrivedNanos);
            this.quick = known == null ? null : new Scan(services, known.state(), Scan.Kind.QUICK, topic, settings);
        }

        @Override
        public @Nullable RecordProbe probe() {
            return quick;
        }

        @Override
        public boolean passed() {
            return quick != null && quick.passed();
        }

        @Override
        public CompletableFuture<BatchCheck> finish(ByteBuf batch, BatchLimits limits, String client) {
            RecentState.Snapshot known =
                    settings.payloads() ? recent.at(services.clock().nanoTime()) : null;
            if (known == null) {
                return decide(batch, limits, client);
            }
            return scan(known.state(), Scan.Kind.TENTATIVE, batch, limits, client)
                    .thenCompose(scan -> scan.gaveUp()
                            ? decide(batch, limits, client)
                            : CompletableFuture.completedFuture(scan.verdict()));
        }

        private CompletableFuture<BatchCheck> decide(ByteBuf batch, BatchLimits limits, String client) {
            return recent.since(arrivedNanos)
                    .thenCompose(state -> scan(state, Scan.Kind.FINAL, batch, limits, client))
                    .thenApply(Scan::verdict);
        }

        private CompletableFuture<Scan> scan(
                RegistryState state, Scan.Kind kind, ByteBuf batch, BatchLimits limits, String client) {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            CompletableFuture<Scan> done = turn.thenApply(started -> {
                Scan scan = new Scan(services, state, kind, topic, settings);
                BatchLimits sizeOnly = BatchLimits.ofSize(Integer.MAX_VALUE, limits.maxDecompressedBytes());
                if (VALIDATORS.get().validate(batch, sizeOnly, 0, scan) instanceof BatchCheck.Rejected rejected) {
                    // The scan has not seen every record. The topic's limits must have changed.
                    throw new IllegalStateException(rejected.reason());
                }
                return scan;
            });
            workers.execute(
                    client,
                    () -> turn.complete(null),
                    () -> turn.completeExceptionally(new IllegalStateException("too many batches wait for it")));
            return done;
        }
    }
}
