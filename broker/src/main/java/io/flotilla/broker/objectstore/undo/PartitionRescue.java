package io.flotilla.broker.objectstore.undo;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.EmptyObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Joins a partition's deleted ranges and its backup into one history. Where several objects hold an offset, it takes the oldest, from
 * which compaction has removed the least. Used once; blocks.
 */
public final class PartitionRescue {
    private final ObjectStore store;
    private final List<RemoteObject> objects = new ArrayList<>();
    private final Set<Long> tieredNonces = new HashSet<>();
    private List<EpochStart> epochs = List.of();
    private long startOffset;
    private long endOffset;
    private int term;

    /** Brokers read tiered objects in place, unless they overlap or alternate with a copy's. */
    private boolean needsDownload;

    public PartitionRescue(ObjectStore store) {
        this.store = store;
    }

    /** Returns the state in which the rescued partition begins. */
    public RestorePoint find(Origin source, Predicate<DeletedRange> wanted) throws IOException {
        RestorePoints points = new RestorePoints(store);
        // Objects enter the undo list before they leave the backup.
        RestorePoint saved = points.saved(source);
        UndoList list = UndoList.read(store, source);
        if (saved.objects().isEmpty()
                && list.ranges().stream().anyMatch(range -> range.cause() == DeletedRange.Cause.SWITCHED_OFF)) {
            // The objects of an ended backup look like an unfinished first copy, which would count as a problem.
            saved = new RestorePoint(saved.tiered(), saved.copy(), List.of());
        }
        List<String> problems = new ArrayList<>(saved.problems());
        for (DeletedRange range : list.retain(wanted).ranges()) {
            if (isLost(range)) {
                // Its objects must not hide those that the leader has saved again.
                problems.add("the store has lost the deleted records of offsets " + range.startOffset() + " to "
                        + (range.endOffset() - 1));
            } else {
                add(range.startOffset(), range.objects(), range.tiered(), range.epochs());
            }
        }
        if (objects.isEmpty()) {
            return points.adopt(new RestorePoint(saved.tiered(), saved.copy(), problems));
        }
        add(
                saved.startOffset(),
                saved.objects(),
                !saved.isCopy(),
                saved.tiered().manifest().epochs());
        return points.adopt(joined(problems));
    }

    /**
     * Continues deleted ranges with the saved objects, until they reach an offset. It takes no object that ends at or below {@code
     * fromOffset}, and does not look for missing ones.
     */
    public RestorePoint join(List<DeletedRange> ranges, RestorePoint saved, long fromOffset, long toOffset) {
        Predicate<RemoteObject> wanted = object -> object.endOffset() > fromOffset && object.baseOffset() < toOffset;
        for (DeletedRange range : ranges) {
            if (endOffset < toOffset) {
                add(
                        range.startOffset(),
                        range.objects().stream().filter(wanted).toList(),
                        range.tiered(),
                        range.epochs());
            }
        }
        if (objects.isEmpty()) {
            return saved;
        } else if (endOffset < toOffset) {
            add(
                    saved.startOffset(),
                    saved.objects().stream().filter(wanted).toList(),
                    !saved.isCopy(),
                    saved.tiered().manifest().epochs());
        }
        term = Math.max(term, saved.term());
        return joined(saved.problems());
    }

    private boolean isLost(DeletedRange range) throws ObjectStoreException {
        ObjectLookup lookup = new ObjectLookup(store);
        for (String key : range.keys().toList()) {
            if (lookup.find(key).isPresent()) {
                return false;
            }
        }
        return true;
    }

    /** Names the offsets that no object of a base holds. They were deleted before a leader could save them, or are missing. */
    public static List<String> gaps(RestorePoint base) {
        List<RemoteObject> all = base.objects();
        return IntStream.range(1, all.size())
                .filter(i -> all.get(i - 1).endOffset() < all.get(i).baseOffset())
                .limit(RestorePoints.MAX_PROBLEMS)
                .mapToObj(i -> "the store lacks offsets " + all.get(i - 1).endOffset() + " to "
                        + (all.get(i).baseOffset() - 1))
                .toList();
    }

    private void add(long fromOffset, List<RemoteObject> more, boolean tiered, List<EpochStart> moreEpochs) {
        epochs = DeletedRange.extend(epochs, moreEpochs, EpochStart::epoch);
        for (RemoteObject object : more) {
            if (objects.isEmpty()) {
                startOffset = fromOffset;
            } else if (object.endOffset() <= endOffset) {
                continue;
            }
            needsDownload |= !tiered || object.baseOffset() < endOffset;
            objects.add(object);
            endOffset = object.endOffset();
            term = Math.max(term, object.term());
            if (tiered) {
                tieredNonces.add(object.nonce());
            }
        }
    }

    private RestorePoint joined(List<String> problems) {
        if (needsDownload) {
            Generation copy = new Generation(startOffset, endOffset, term, objects, 0, 0);
            long savedMs = objects.getLast().uploadedMs();
            return new RestorePoint(
                    SavedPartition.EMPTY, new SavedGeneration(term, savedMs, copy, true, tieredNonces), problems);
        }
        List<EpochStart> starts =
                epochs.stream().filter(start -> start.offset() < endOffset).toList();
        Manifest manifest = new Manifest(endOffset, term, objects, starts, endOffset, endOffset);
        return new RestorePoint(new SavedPartition(startOffset, manifest), SavedGeneration.NONE, problems);
    }

    /** Saves a result of {@link #find} as the base of a new partition. A manifest has no gaps, so empty objects fill them. */
    public void saveBase(Origin target, RestorePoint base) throws ObjectStoreException {
        Manifest manifest = base.tiered().manifest();
        List<RemoteObject> filled = new ArrayList<>();
        long next = base.startOffset();
        for (RemoteObject object : manifest.objects()) {
            if (object.baseOffset() > next) {
                filled.add(EmptyObject.put(
                        store, target, next, object.baseOffset(), manifest.epochAt(next), object.uploadedMs()));
            }
            filled.add(object);
            next = object.endOffset();
        }
        SavedPartition tiered = new SavedPartition(
                base.tiered().logStartOffset(),
                new Manifest(
                        manifest.index(),
                        manifest.term(),
                        filled,
                        manifest.epochs(),
                        manifest.endOffset(),
                        manifest.localStartOffset()));
        new RestorePoints(store).saveBase(target, new RestorePoint(tiered, base.copy(), base.problems()));
    }
}
