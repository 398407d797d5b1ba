package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.Delivery;
import io.flotilla.broker.coordinator.FollowUp;
import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one coordinator from deciding commits while the cluster takes a cut. Once the earlier commits have all their markers, each of the
 * coordinator's transactions has all of its commit markers or none. Used on the partition's loop.
 */
final class CommitHold {
    private static final String EXPIRY = "hold";

    private final int partition;
    private final Timers timers;
    private final BooleanSupplier isCommitting;
    /** The commits that wait, in order of arrival. Empty without a hold. */
    private final List<FollowUp.Resume<TxnResult>> waiting = new ArrayList<>();

    /** The cut that has the hold, or null. */
    private @Nullable Long cutId;
    /** The cut's request, until the earlier commits have their markers. Null without a hold. */
    private @Nullable Held<OptionalInt> draining;

    /** @param isCommitting whether a decided commit still lacks a marker */
    CommitHold(int partition, Timers timers, BooleanSupplier isCommitting) {
        this.partition = partition;
        this.timers = timers;
        this.isCommitting = isCommitting;
    }

    /** Responds with the partition once no commit is under way, and with nothing if the hold ends first or another cut has it. */
    Outcome<OptionalInt> begin(long id, long limitMs) {
        if (cutId != null) {
            return Outcome.read(response(false));
        }
        cutId = id;
        timers.schedule(EXPIRY, limitMs, () -> end(id));
        if (!isCommitting.getAsBoolean()) {
            return Outcome.read(response(true));
        }
        draining = new Held<>();
        return new Outcome<>(List.of(), response(false), draining, List.of());
    }

    /** Lets the commits go on. Responds with the partition if the hold has lasted since {@link #begin} did so. */
    Outcome<OptionalInt> end(long id) {
        if (cutId == null || cutId != id) {
            return Outcome.read(response(false));
        }
        Outcome<OptionalInt> ended =
                new Outcome<>(List.of(), response(draining == null), null, respond(false)).then(waiting);
        timers.cancel(EXPIRY);
        waiting.clear();
        cutId = null;
        return ended;
    }

    boolean isActive() {
        return cutId != null;
    }

    /** Runs a commit when the hold ends. */
    Held<TxnResult> await(Supplier<Outcome<TxnResult>> commit) {
        Held<TxnResult> caller = new Held<>();
        waiting.add(new FollowUp.Resume<>(caller, commit));
        return caller;
    }

    /** Call it when a transaction has all of its markers. */
    void markersWritten() {
        if (draining != null) {
            timers.execute(() ->
                    new Outcome<>(List.of(), false, null, isCommitting.getAsBoolean() ? List.of() : respond(true)));
        }
    }

    private List<Delivery<?>> respond(boolean isDrained) {
        Held<OptionalInt> caller = draining;
        draining = null;
        return caller == null ? List.of() : List.of(new Delivery<>(caller, response(isDrained)));
    }

    private OptionalInt response(boolean holds) {
        return holds ? OptionalInt.of(partition) : OptionalInt.empty();
    }
}
