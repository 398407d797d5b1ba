package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectReader;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Rebuilds a copy's lost or corrupt list from its objects. After a restore, only they may have the newest records. */
final class UnlistedCopy {
    /** Of objects with the same end, the later leader's comes first, and then a merge before its sources. */
    private static final Comparator<ObjectName> NEWEST_FIRST = Comparator.comparingLong(ObjectName::endOffset)
            .thenComparingInt(ObjectName::term)
            .reversed()
            .thenComparingLong(ObjectName::baseOffset)
            .thenComparingLong(ObjectName::nonce);

    private UnlistedCopy() {}

    /**
     * Follows the objects backwards from the one that reaches furthest, across any gaps. Blocks.
     *
     * @param keptKeys the objects of superseded histories, with which this copy may begin but not end
     * @return {@link SavedGeneration#NONE} without objects
     */
    static SavedGeneration rebuild(ObjectStore store, Origin origin, Set<String> keptKeys) throws ObjectStoreException {
        ObjectReader reader = new ObjectReader(store, Origin::copyPrefix);
        Deque<RemoteObject> chain = new ArrayDeque<>();
        int lastEpoch = 0;
        for (Map.Entry<ObjectName, Listed> entry : list(store, origin).entrySet()) {
            ObjectName name = entry.getKey();
            Listed listed = entry.getValue();
            if (chain.isEmpty()
                    ? keptKeys.contains(listed.key())
                    : name.endOffset() > chain.getFirst().baseOffset()) {
                continue;
            }
            try {
                ObjectIndex index = reader.index(origin, name, listed.size());
                if (chain.isEmpty()) {
                    lastEpoch = index.epochs().stream()
                            .mapToInt(EpochStart::epoch)
                            .max()
                            .orElse(0);
                }
                chain.addFirst(index.toObject(origin, name, listed.size(), Math.max(0, index.maxTimestamp())));
            } catch (CorruptObjectException e) {
                // No restore could read it either.
            } catch (ObjectStoreException e) {
                if (!e.concernsOneObject()) {
                    throw e;
                }
            }
        }
        if (chain.isEmpty()) {
            return SavedGeneration.NONE;
        }
        RemoteObject last = chain.getLast();
        // The purge marks are lost with the list, so these promise nothing.
        Generation generation = new Generation(
                chain.getFirst().baseOffset(), last.endOffset(), lastEpoch, List.copyOf(chain), last.endOffset(), 0);
        return new SavedGeneration(last.term(), last.uploadedMs(), generation);
    }

    private static Map<ObjectName, Listed> list(ObjectStore store, Origin origin) throws ObjectStoreException {
        Map<ObjectName, Listed> objects = new TreeMap<>(NEWEST_FIRST);
        for (Listed object : new Folders(store).listAll(origin.copyPrefix())) {
            ObjectName.parse(object.key().substring(origin.copyPrefix().length()))
                    .ifPresent(name -> objects.put(name, object));
        }
        return objects;
    }
}
