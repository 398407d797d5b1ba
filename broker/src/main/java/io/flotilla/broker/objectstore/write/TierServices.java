package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.ListWriter;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.read.TransferRate;
import io.flotilla.broker.objectstore.undo.Loans;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.wire.format.FormatGate;

/**
 * What all work of tiered storage on one broker shares.
 *
 * @param copyTurns the partitions that may upload next, while {@code copyRate} has a limit
 * @param startedMs when the broker started, in milliseconds since the epoch
 */
public record TierServices(
        Environment environment,
        MetadataCache metadata,
        StoreCalls store,
        FolderWriter folders,
        TierSettings settings,
        TierMetrics metrics,
        StoreLosses losses,
        RefusedDeletions refusals,
        TransferRate copyRate,
        Slots copyTurns,
        LogThrottle logThrottle,
        long startedMs) {
    /** Whether the cluster's format version has opened a gate. Any thread. */
    public boolean allows(FormatGate gate) {
        return metadata.image().features().allows(gate);
    }

    /** Whether a restore needs a cut, because the cluster has had a transactional producer. Any thread. */
    public boolean hasTransactions() {
        return metadata.image().topic(TopicNames.TRANSACTION_STATE) != null && allows(FormatGate.TRANSACTION_CUTS);
    }

    /** The revision of a save by this broker. Any thread. */
    public Revision revision(int term, long position) {
        return new Revision(term, position, startedMs);
    }

    /** How many objects a saved list names before it moves them to a part; see {@link ListWriter}. Any thread. */
    int maxInlineObjects() {
        return Math.min(128, 8 * settings.mergeObjects());
    }

    /** The loans in a store, as of now. Any thread. */
    public Loans loans(ObjectStore objects) {
        return new Loans(objects, metadata.image(), environment.clock().millis());
    }

    /** Monotonic time in milliseconds. */
    public long elapsedMs() {
        return environment.clock().nanoTime() / 1_000_000;
    }
}
