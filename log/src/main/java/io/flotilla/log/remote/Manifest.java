package io.flotilla.log.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which objects hold a partition's older records. Immutable, so any thread may use it.
 *
 * <p>Objects below the log start stay listed until the store has deleted them, and the first readable object may start below the log
 * start. A reader must therefore check its offset against the log start first.
 *
 * @param index the last Raft entry that this reflects; 0 if the partition was never tiered
 * @param term the term of that entry
 * @param objects by offset and without overlap. From the log start to {@code endOffset} they have no gap.
 * @param epochs where each leader epoch of these objects starts, oldest first
 * @param endOffset where the next object starts, unless the log start is beyond it
 * @param localStartOffset replicas may drop local records below this offset; at most {@code endOffset}
 */
public record Manifest(
        long index,
        int term,
        List<RemoteObject> objects,
        List<EpochStart> epochs,
        long endOffset,
        long localStartOffset) {
    /** The manifest of a partition that was never tiered. */
    public static final Manifest EMPTY = new Manifest(0, 0, List.of(), List.of(), 0, 0);

    public Manifest {
        objects = List.copyOf(objects);
        epochs = List.copyOf(epochs);
    }

    public boolean isEmpty() {
        return objects.isEmpty();
    }

    /** Whether the partition has ever been tiered. */
    public boolean isUsed() {
        return index > 0;
    }

    /** The objects that end after an offset, oldest first. */
    public List<RemoteObject> from(long offset) {
        return RemoteObject.endingAfter(objects, offset);
    }

    /** The objects that end at or below an offset, oldest first. */
    public List<RemoteObject> below(long offset) {
        return objects.subList(0, objects.size() - from(offset).size());
    }

    /** The object that holds an offset. */
    public Optional<RemoteObject> find(long offset) {
        return from(offset).stream().findFirst().filter(object -> object.baseOffset() <= offset);
    }

    /** Whether it lists the object of this name. */
    public boolean names(ObjectName name) {
        return find(name.baseOffset())
                .filter(object -> object.name().equals(name))
                .isPresent();
    }

    /** The leader epoch of the record at an offset below {@link #endOffset}, or -1 if no object holds it any more. */
    public int epochAt(long offset) {
        int epoch = -1;
        for (EpochStart start : epochs) {
            if (start.offset() <= offset) {
                epoch = start.epoch();
            }
        }
        return epoch;
    }

    /** Bytes of all objects; takes time in proportion to their number. */
    public long sizeInBytes() {
        return objects.stream().mapToLong(RemoteObject::size).sum();
    }

    /** Whether a change fits this manifest. One that does not has no effect on any replica. */
    public boolean accepts(ManifestChange change) {
        return switch (change) {
            case ManifestChange.Uploaded uploaded -> {
                long base = uploaded.object().baseOffset();
                yield base == endOffset || (base > endOffset && base <= uploaded.logStartOffset());
            }
            case ManifestChange.LocalStart start -> start.offset() > localStartOffset && start.offset() <= endOffset;
            case ManifestChange.Cleared cleared -> cleared.logStartOffset() >= localStartOffset;
            case ManifestChange.Merged merged -> {
                RemoteObject object = merged.object();
                yield find(object.baseOffset())
                                .filter(first -> first.baseOffset() == object.baseOffset())
                                .isPresent()
                        && find(object.endOffset() - 1)
                                .filter(last -> last.endOffset() == object.endOffset())
                                .isPresent();
            }
            case ManifestChange.Deleted _ -> true;
        };
    }

    /**
     * The manifest after the entry at an index. An entry that this one reflects already changes nothing: a follower gets the leader's
     * newest manifest with a snapshot, and then the entries that led to it.
     */
    public Manifest apply(long entryIndex, int entryTerm, ManifestChange change) {
        if (entryIndex <= index) {
            return this;
        } else if (!accepts(change)) {
            return new Manifest(entryIndex, entryTerm, objects, epochs, endOffset, localStartOffset);
        } else if (change instanceof ManifestChange.Uploaded uploaded) {
            return with(entryIndex, entryTerm, uploaded);
        } else if (change instanceof ManifestChange.LocalStart start) {
            return new Manifest(entryIndex, entryTerm, objects, epochs, endOffset, start.offset());
        } else if (change instanceof ManifestChange.Deleted deleted) {
            return without(entryIndex, entryTerm, deleted.offset());
        } else if (change instanceof ManifestChange.Merged merged) {
            return new Manifest(
                    entryIndex, entryTerm, merged.object().replaceRunIn(objects), epochs, endOffset, localStartOffset);
        }
        return new Manifest(entryIndex, entryTerm, List.of(), List.of(), localStartOffset, localStartOffset);
    }

    /** Returns the same manifest with another list of objects. */
    public Manifest withObjects(List<RemoteObject> others) {
        return new Manifest(index, term, others, epochs, endOffset, localStartOffset);
    }

    /** The manifest without the objects that end after an offset. */
    Manifest rewind(long entryIndex, int entryTerm, long offset) {
        List<RemoteObject> kept = below(offset);
        long end = kept.isEmpty() ? 0 : kept.getLast().endOffset();
        List<EpochStart> keptEpochs =
                epochs.stream().filter(start -> start.offset() < end).toList();
        return new Manifest(entryIndex, entryTerm, kept, keptEpochs, end, Math.min(localStartOffset, end));
    }

    /** Prepares a {@link #rewind} to an offset within a merged object, so that a placeholder keeps that object's earlier records. */
    Manifest splitAt(long offset) {
        return find(offset)
                .filter(object -> object.baseOffset() < offset && object.name().isMerged())
                .map(object ->
                        withObjects(Stream.concat(below(offset).stream(), Stream.of(object.placeholderBelow(offset)))
                                .toList()))
                .orElse(this);
    }

    private Manifest with(long entryIndex, int entryTerm, ManifestChange.Uploaded uploaded) {
        RemoteObject object = uploaded.object();
        List<RemoteObject> more = new ArrayList<>(objects);
        Origin last = isEmpty() ? object.origin() : objects.getLast().origin();
        more.add(last.equals(object.origin()) ? object.withOrigin(last) : object);
        List<EpochStart> moreEpochs = new ArrayList<>(epochs);
        for (EpochStart start : uploaded.epochs()) {
            if (moreEpochs.isEmpty() || start.epoch() > moreEpochs.getLast().epoch()) {
                moreEpochs.add(start);
            }
        }
        return new Manifest(entryIndex, entryTerm, more, moreEpochs, object.endOffset(), localStartOffset);
    }

    private Manifest without(long entryIndex, int entryTerm, long offset) {
        List<RemoteObject> rest = from(offset);
        int firstEpoch = rest.isEmpty() ? epochs.size() : 0;
        while (firstEpoch + 1 < epochs.size()
                && epochs.get(firstEpoch + 1).offset() <= rest.get(0).baseOffset()) {
            firstEpoch++;
        }
        return new Manifest(
                entryIndex, entryTerm, rest, epochs.subList(firstEpoch, epochs.size()), endOffset, localStartOffset);
    }
}
