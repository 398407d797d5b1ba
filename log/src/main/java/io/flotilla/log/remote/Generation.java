package io.flotilla.log.remote;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A copy of a partition's log in the object store: the whole log as of some moment, and the ranges that followed. Immutable.
 *
 * @param startOffset the log start; the first object may begin below it
 * @param lastEpoch the leader epoch of the last offset, if there are objects
 * @param objects by offset. A leader leaves no gap between the two offsets; a restore leaves out missing objects.
 * @param purgedOffset the log had removed no tombstone or marker from here on when the first object was read
 * @param cleanedOffset the objects hold no record that a tombstone below this offset deletes, or that a marker below it decides
 */
public record Generation(
        long startOffset,
        long endOffset,
        int lastEpoch,
        List<RemoteObject> objects,
        long purgedOffset,
        long cleanedOffset) {
    public static final Generation EMPTY = startingAt(0);

    public Generation {
        objects = List.copyOf(objects);
    }

    /** A generation without records, which needs no tombstone. */
    public static Generation startingAt(long offset) {
        return new Generation(offset, offset, 0, List.of(), Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Without the objects below a log start. */
    public Generation from(long offset) {
        if (offset <= startOffset) {
            return this;
        } else if (offset >= endOffset) {
            return startingAt(offset);
        }
        List<RemoteObject> rest = objects.stream()
                .dropWhile(object -> object.endOffset() <= offset)
                .toList();
        return new Generation(offset, endOffset, lastEpoch, rest, purgedOffset, cleanedOffset);
    }

    /** With the next object, read from a log that was purged and cleaned below these offsets. */
    public Generation plus(RemoteObject object, int itsLastEpoch, long logPurged, long logCleaned) {
        List<RemoteObject> more = new ArrayList<>(objects);
        more.add(object);
        return new Generation(
                startOffset,
                object.endOffset(),
                itsLastEpoch,
                more,
                Math.min(purgedOffset, logPurged),
                Math.min(cleanedOffset, Math.max(logCleaned, endOffset)));
    }

    /** Whether it lists the object of this name. Requires objects without overlap, as in a leader's generation. */
    public boolean names(ObjectName name) {
        List<RemoteObject> rest = RemoteObject.endingAfter(objects, name.baseOffset());
        return !rest.isEmpty() && rest.get(0).name().equals(name);
    }

    /** Whether its first object is a rewrite without the records below the log start. */
    public boolean isErased() {
        return !objects.isEmpty() && objects.get(0).name().isErasedBelow(startOffset);
    }

    /** With gaps in place of the other objects. */
    public Generation retain(Predicate<RemoteObject> kept) {
        return withObjects(objects.stream().filter(kept).toList());
    }

    /** Returns the same generation with another list of objects. */
    public Generation withObjects(List<RemoteObject> others) {
        return new Generation(startOffset, endOffset, lastEpoch, others, purgedOffset, cleanedOffset);
    }

    /** Where its first batch begins; at most the log start. */
    public long baseOffset() {
        return objects.isEmpty()
                ? startOffset
                : Math.min(startOffset, objects.get(0).baseOffset());
    }

    /** Takes time in proportion to the number of objects. */
    public long sizeInBytes() {
        return objects.stream().mapToLong(RemoteObject::size).sum();
    }

    public void write(ByteBuf out) {
        out.writeLong(startOffset).writeLong(endOffset).writeInt(lastEpoch);
        ManifestCodec.writeObjects(out, objects);
        out.writeLong(purgedOffset).writeLong(cleanedOffset);
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws IllegalArgumentException if it is anything else
     */
    public static Generation read(ByteBuf in) {
        try {
            return new Generation(
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    ManifestCodec.readObjects(in),
                    in.readLong(),
                    in.readLong());
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("truncated generation", e);
        }
    }
}
