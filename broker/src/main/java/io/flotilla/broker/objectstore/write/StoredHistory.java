package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.record.BatchCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the store has of a partition when a term begins. Where a list is lost, the objects count. Methods that take the store block.
 *
 * @param newestObjects the tiered objects from the end of the saved manifest on that no superseded history keeps yet, with their sizes
 * @param unlistedKeys the objects of a copy without a list, unless a superseded history keeps them
 * @param kept what earlier leaders have superseded, oldest first
 */
record StoredHistory(
        Origin origin,
        SavedPartition tiered,
        SavedGeneration copy,
        Map<ObjectName, Long> newestObjects,
        List<String> unlistedKeys,
        List<RestorePoint> kept) {

    /** @param ownEndOffset of the leader's manifest */
    static StoredHistory read(ObjectStore store, Origin origin, long ownEndOffset) throws IOException {
        SavedPartition tiered = unlessUnreadable(store, objects -> Optional.of(new Backups(objects).partition(origin)))
                .orElse(SavedPartition.EMPTY);
        Generations generations = new Generations(store, origin);
        Optional<SavedGeneration> listed = unlessUnreadable(store, objects -> generations.newest());
        List<String> unlisted = listed.isPresent() ? List.of() : generations.objectKeys();

        List<RestorePoint> kept = new ArrayList<>();
        if (listed.filter(SavedGeneration::exists).isPresent() || !unlisted.isEmpty()) {
            unlessUnreadable(store, objects -> generations.superseded())
                    .ifPresent(old -> kept.add(new RestorePoint(SavedPartition.EMPTY, old, List.of())));
        }
        Set<String> keptKeys = new HashSet<>();
        kept.forEach(old -> old.objects().forEach(object -> keptKeys.add(old.key(object))));
        for (long timeMs : SupersededHistory.times(store, origin)) {
            unlessUnreadable(store, objects -> Optional.of(SupersededHistory.read(objects, origin, timeMs)))
                    .ifPresent(history -> {
                        kept.add(history.point());
                        history.keys().forEach(keptKeys::add);
                    });
        }

        unlisted = unlisted.stream().filter(key -> !keptKeys.contains(key)).toList();
        SavedGeneration copy = unlisted.isEmpty()
                ? listed.orElse(SavedGeneration.NONE)
                : UnlistedCopy.rebuild(store, origin, keptKeys);

        long from = Math.min(
                ownEndOffset,
                last(tiered.manifest()).map(RemoteObject::baseOffset).orElse(0L));
        Map<ObjectName, Long> newest = new LinkedHashMap<>();
        for (Listed object :
                new Folders(store).listAll(origin.prefix(), origin.prefix() + new ObjectName(from, 0, 0, 0))) {
            ObjectName.parse(object.key().substring(origin.prefix().length()))
                    .filter(name -> !keptKeys.contains(object.key()))
                    .ifPresent(name -> newest.put(name, object.size()));
        }
        return new StoredHistory(origin, tiered, copy, newest, unlisted, kept);
    }

    /** A lifecycle rule also archives the lists of a quiet partition. A leader treats those as it does corrupt ones. */
    static <T> Optional<T> unlessUnreadable(ObjectStore store, StoreCalls.Call<Optional<T>> read) throws IOException {
        try {
            return read.run(store);
        } catch (CorruptObjectException e) {
            return Optional.empty();
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.ARCHIVED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The last object of the saved manifest. */
    Optional<RemoteObject> lastSaved() {
        return last(tiered.manifest());
    }

    private static Optional<RemoteObject> last(Manifest manifest) {
        List<RemoteObject> objects = manifest.objects();
        return objects.isEmpty() ? Optional.empty() : Optional.of(objects.getLast());
    }

    /** Whether the store has tiered objects of other histories. Call it on the replica's loop, before the leader's first upload. */
    boolean hasForeignObjects(Leadership leader) {
        Manifest own = leader.log().manifest();
        return lastSaved().filter(theirs -> isForeign(theirs, own)).isPresent()
                || newestObjects.keySet().stream()
                        .filter(name -> !own.names(name))
                        .anyMatch(name -> leader.log().backup().isForeign(name.term(), name.endOffset(), leader.term()))
                || foreignMerges(own).findAny().isPresent();
    }

    /** A later manifest of the same records has merged objects, which may be the only ones left that hold them. */
    private Stream<RemoteObject> foreignMerges(Manifest own) {
        return tiered.manifest().index() > own.index()
                ? tiered.manifest().objects().stream().filter(theirs -> isMergeIn(own, theirs.name()))
                : Stream.empty();
    }

    /**
     * A manifest also loses objects when tiering is switched off, but then it is the later one, and so are their replacements. Clocks can
     * go back, so the times alone prove nothing unless a restore has left a second history in the store.
     */
    boolean isForeign(RemoteObject theirs, Manifest own) {
        boolean isLater = tiered.manifest().index() > own.index();
        return own.find(theirs.endOffset() - 1)
                .map(ours ->
                        !ours.equals(theirs) && ours.uploadedMs() < theirs.uploadedMs() && (isLater || !kept.isEmpty()))
                .orElse(theirs.endOffset() > own.endOffset() && isLater);
    }

    /** Likewise for the copy. It stays foreign if a leader kept it and then failed to replace it. */
    boolean hasForeignCopy(Leadership leader) {
        // The rebuilt copy lacks archived objects, whose names still tell.
        boolean hasForeignObject = unlistedKeys.stream()
                .flatMap(key ->
                        ObjectName.parse(key.substring(origin.copyPrefix().length())).stream())
                .anyMatch(name -> leader.log().backup().isForeign(name.term(), name.endOffset(), leader.term()));
        return hasForeignObject
                || (copy.exists()
                        && (copy.lastUploadTerm() >= leader.term()
                                || leader.log().backup().hasDivergedFrom(copy.generation())
                                || kept.stream().map(RestorePoint::copy).anyMatch(copy::equals)));
    }

    /** Whether the copy's last object may have lost records to {@link Rewrites}. */
    boolean endsWithRewrite() {
        List<RemoteObject> objects = copy.generation().objects();
        return objects.size() == 1
                && objects.get(0).name().isMerged()
                && objects.get(0).baseOffset() < copy.generation().startOffset();
    }

    /** The checksum of the copy's last batch; empty if that cannot be read. */
    OptionalLong lastCopiedChecksum(ObjectStore store) throws ObjectStoreException {
        RestorePoint point = new RestorePoint(SavedPartition.EMPTY, copy, List.of());
        long last = point.endOffset() - 1;
        return point.scan(store, last, Runnable::run).skippingArchived().next(1) instanceof Piece.Batches batches
                ? checksumAt(Unpooled.wrappedBuffer(batches.bytes()), last)
                : OptionalLong.empty();
    }

    /** The checksum of the batch that holds an offset, if it is among these. */
    static OptionalLong checksumAt(ByteBuf batches, long offset) {
        BatchCursor cursor = new BatchCursor().wrap(batches);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            if (cursor.batch().baseOffset() <= offset && offset < cursor.batch().nextOffset()) {
                return OptionalLong.of(cursor.batch().crc());
            }
        }
        return OptionalLong.empty();
    }

    /** All of it, with the uploads that followed the manifest's last save. */
    SupersededHistory whole(ObjectStore store) throws ObjectStoreException {
        SavedPartition longer = new SavedPartition(tiered.logStartOffset(), extendManifest(store));
        RestorePoint point = copy.exists() && copy.generation().endOffset() >= longer.endOffset()
                ? new RestorePoint(SavedPartition.EMPTY, copy, List.of())
                : new RestorePoint(longer, SavedGeneration.NONE, List.of());
        Set<String> others = new LinkedHashSet<>(unlistedKeys);
        tiered.manifest().from(tiered.logStartOffset()).forEach(object -> others.add(object.key()));
        newestObjects.keySet().forEach(name -> others.add(origin.prefix() + name));
        others.addAll(unsavedMerges(store));
        point.objects().forEach(object -> others.remove(point.key(object)));
        return new SupersededHistory(point, List.copyOf(others));
    }

    /** The keys of the objects that may have replaced some of the saved manifest's since its last save. */
    private List<String> unsavedMerges(ObjectStore store) throws ObjectStoreException {
        return new Folders(store)
                .listAll(origin.prefix()).stream()
                        .map(Listed::key)
                        .filter(key -> ObjectName.parse(
                                        key.substring(origin.prefix().length()))
                                .filter(name -> isMergeIn(tiered.manifest(), name))
                                .isPresent())
                        .toList();
    }

    /** Whether an object spans several of a manifest's, or is a rewrite of one. */
    private static boolean isMergeIn(Manifest manifest, ObjectName name) {
        return manifest.find(name.baseOffset())
                .filter(first -> first.endOffset() < name.endOffset()
                        || (name.isMerged() && name.covers(first.name()) && !name.equals(first.name())))
                .isPresent();
    }

    /** Even an upload that never committed holds only committed records, so any objects without a gap will do. */
    private Manifest extendManifest(ObjectStore store) throws ObjectStoreException {
        Manifest manifest = tiered.manifest();
        for (ObjectName name : longestChain()) {
            long size = newestObjects.getOrDefault(name, 0L);
            try {
                ObjectIndex index = new ObjectReader(store).index(origin, name, size);
                RemoteObject object = index.toObject(
                        origin,
                        name,
                        size,
                        lastSaved().map(RemoteObject::uploadedMs).orElse(Math.max(0, index.maxTimestamp())));
                manifest = manifest.apply(
                        manifest.index() + 1,
                        Math.max(manifest.term(), name.term()),
                        new ManifestChange.Uploaded(object, index.epochs(), tiered.logStartOffset()));
            } catch (CorruptObjectException e) {
                break;
            } catch (ObjectStoreException e) {
                if (!e.concernsOneObject()) {
                    throw e;
                }
                break;
            }
        }
        return manifest;
    }

    /** Failed uploads leave objects that start at the same offset and lead nowhere. */
    private Deque<ObjectName> longestChain() {
        long start = tiered.endOffset();
        NavigableMap<Long, ObjectName> byEnd = new TreeMap<>();
        for (ObjectName name : newestObjects.keySet()) {
            boolean continues = name.baseOffset() == start
                    || name.baseOffset() == tiered.manifest().endOffset()
                    || byEnd.containsKey(name.baseOffset());
            if (continues && name.endOffset() > name.baseOffset()) {
                byEnd.putIfAbsent(name.endOffset(), name);
            }
        }
        Deque<ObjectName> chain = new ArrayDeque<>();
        ObjectName next = byEnd.isEmpty() ? null : byEnd.lastEntry().getValue();
        for (; next != null; next = byEnd.get(next.baseOffset())) {
            chain.addFirst(next);
        }
        return chain;
    }
}
