package io.flotilla.broker.tier.generation;

import io.flotilla.broker.tier.backup.SavedPartition;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.remote.format.ObjectScan;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * What a restore brings back of one partition: its copy if there is one, and otherwise its tiered objects.
 *
 * @param missingObjects how many leave a gap in the restored log
 * @param problems name the missing and corrupt objects that are known
 * @param warnings name the missing tiered objects before its start. Retention can delete those before the leader saves its manifest.
 */
public record RestorePoint(
        SavedPartition tiered, SavedGeneration copy, int missingObjects, List<String> problems, List<String> warnings) {
    RestorePoint(SavedPartition tiered, SavedGeneration copy, List<String> problems) {
        this(tiered, copy, 0, problems, List.of());
    }

    public boolean isCopy() {
        return copy.exists();
    }

    public long startOffset() {
        return isCopy() ? copy.generation().startOffset() : tiered.logStartOffset();
    }

    public long endOffset() {
        return isCopy() ? copy.generation().endOffset() : tiered.endOffset();
    }

    public List<RemoteObject> objects() {
        return isCopy() ? copy.generation().objects() : tiered.manifest().from(tiered.logStartOffset());
    }

    public long bytes() {
        return objects().stream().mapToLong(RemoteObject::size).sum();
    }

    /** The largest timestamp of its records, or -1. */
    public long maxTimestamp() {
        return objects().stream().mapToLong(RemoteObject::maxTimestamp).max().orElse(-1);
    }

    /** Begins to read its batches. See {@link ObjectScan}. */
    public ObjectScan scan(ObjectStore store, long fromOffset, Executor threads) {
        return new ObjectScan(new ObjectReader(store, this::prefix), objects(), fromOffset, endOffset(), threads);
    }

    String prefix(Origin origin) {
        return isCopy() ? origin.copyPrefix() : origin.prefix();
    }

    String key(RemoteObject object) {
        return prefix(object.origin()) + object.name();
    }
}
