package io.flotilla.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.objectstore.restore.SchemaMerge;
import io.flotilla.broker.request.ApiException;
import io.flotilla.registry.log.Writer;
import io.flotilla.registry.rules.Capacity;
import io.flotilla.registry.rules.Restoration;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBufUtil;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Replays a saved {@code _schemas}, and commits its {@link Restoration} step by step. Made for one request. */
final class RegistryMerge implements SchemaMerge {
    private static final int MIN_BLIND_FLOOR = 100_000_000;
    private static final int BLIND_FLOORS = 900_000_000;

    private final StateBuilder saved = new StateBuilder(RegistryState.EMPTY);
    private final Writer writer;
    private final Capacity capacity;

    /** Where ids go on if the old ones are unknown. It differs between clusters, because the old one may have been restored blindly too. */
    private final int blindFloor;

    RegistryMerge(Writer writer, Capacity capacity, UUID backupId) {
        this.writer = writer;
        this.capacity = capacity;
        this.blindFloor = MIN_BLIND_FLOOR + Math.floorMod(backupId.hashCode(), BLIND_FLOORS);
    }

    @Override
    public void add(Record record) {
        saved.apply(
                record.key() == null ? new byte[0] : ByteBufUtil.getBytes(record.key()),
                record.value() == null ? null : ByteBufUtil.getBytes(record.value()),
                record.timestamp());
    }

    @Override
    public CompletableFuture<SchemaMerge.Result> apply(boolean complete, boolean dryRun) {
        Restoration restoration = new Restoration(saved.build(), complete ? 0 : blindFloor, capacity);
        return writer.submit(edit -> restoration.preview(edit.state()), true)
                .thenCompose(result -> dryRun ? completedFuture(result) : commit(restoration, result))
                .exceptionally(failure -> {
                    RegistryException refusal = RegistryException.in(failure);
                    if (refusal == null) {
                        throw new CompletionException(failure);
                    }
                    throw new ApiException(
                            refusal.code().status() < 500 ? ErrorCode.POLICY_VIOLATION : ErrorCode.REQUEST_TIMED_OUT,
                            refusal.getMessage());
                });
    }

    private CompletableFuture<SchemaMerge.Result> commit(Restoration restoration, SchemaMerge.Result result) {
        return writer.submit(restoration::step, true)
                .thenCompose(changed -> changed ? commit(restoration, result) : completedFuture(result));
    }
}
