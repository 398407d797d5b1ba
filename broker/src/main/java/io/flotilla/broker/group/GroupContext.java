package io.flotilla.broker.group;

import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.history.RebalanceLog;
import io.flotilla.broker.metadata.MetadataImage;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * What a {@link GroupType} gets from the machine that it is part of.
 *
 * @param metadata returns the broker's newest image
 * @param background runs work that would hold up the event loop; results return through {@link Timers#execute}
 * @param maxBatchBytes returns the limit for the records of one atomic command
 * @param members is available once the machine is built
 */
@NullMarked
public record GroupContext(
        Clock clock,
        RandomSource random,
        Timers timers,
        Supplier<MetadataImage> metadata,
        MetadataConfirmation confirmation,
        Executor background,
        GroupIds ids,
        HeapAccount heap,
        IntSupplier maxBatchBytes,
        RebalanceLog rebalances,
        Supplier<MemberListener> members) {
    /** Returns whether a group's settings ask for a pause now. */
    public boolean isPaused(String groupId) {
        return PauseSetting.of(metadata.get().groupConfigs(groupId)).appliesAt(clock.millis());
    }

    /**
     * Returns whether a group's next assignment must be empty. Only confirmed metadata ends a pause: a new coordinator's image may be older
     * than the pause.
     *
     * @param wasPaused whether a pause emptied the group's stored assignment
     */
    public boolean shouldPause(String groupId, boolean wasPaused) {
        return (wasPaused && !confirmation.poll()) || isPaused(groupId);
    }
}
