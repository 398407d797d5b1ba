package io.flotilla.broker.objectstore.generation;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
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

    /** The term of the leader that saved it. */
    public int term() {
        return isCopy() ? copy.term() : tiered.manifest().term();
    }

    /**
     * Returns the part between two offsets, which must not lie beyond its end unless the part is empty. The last object may reach further:
     * a download stops within it, and {@link UnfinishedTransactions#abort} shortens a tiered one.
     *
     * @param stableOffset each transaction that begins below it has its marker below {@code toOffset}
     */
    public RestorePoint between(long fromOffset, long stableOffset, long toOffset) {
        List<RemoteObject> part = objects().stream()
                .filter(object ->
                        fromOffset < toOffset && object.endOffset() > fromOffset && object.baseOffset() < toOffset)
                .toList();
        if (isCopy()) {
            Generation shorter =
                    new Generation(fromOffset, toOffset, copy.generation().lastEpoch(), part, 0, 0);
            return new RestorePoint(tiered, copy.atCut(shorter), problems);
        }
        List<EpochStart> epochs = tiered.manifest().epochs().stream()
                .filter(start -> start.offset() < toOffset)
                .toList();
        Manifest shorter = new Manifest(toOffset, term(), part, epochs, toOffset, toOffset);
        return new RestorePoint(new SavedPartition(fromOffset, shorter, stableOffset), copy, problems);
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
