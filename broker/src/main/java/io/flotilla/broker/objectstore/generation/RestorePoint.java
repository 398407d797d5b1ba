package io.flotilla.broker.objectstore.generation;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.remote.format.ObjectScan;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * What a restore brings back of one partition: its copy if there is one, and otherwise its tiered objects.
 *
 * @param missingObjects how many the store has lost
 * @param problems name the missing and corrupt objects that are known
 */
public record RestorePoint(SavedPartition tiered, SavedGeneration copy, int missingObjects, List<String> problems) {
    public RestorePoint(SavedPartition tiered, SavedGeneration copy, List<String> problems) {
        this(tiered, copy, 0, problems);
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

    /** How many of its offsets some of its objects hold. */
    public long offsetsIn(Collection<RemoteObject> some) {
        return some.stream()
                .mapToLong(object -> object.endOffset() - Math.max(object.baseOffset(), startOffset()))
                .sum();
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
        return new ObjectScan(
                new ObjectReader(store, (origin, name) -> prefix(origin, name) + name),
                objects(),
                fromOffset,
                endOffset(),
                threads);
    }

    String prefix(Origin origin, ObjectName name) {
        return isCopy() && !copy.tieredNonces().contains(name.nonce()) ? origin.copyPrefix() : origin.prefix();
    }

    public String key(RemoteObject object) {
        return prefix(object.origin(), object.name()) + object.name();
    }
}
