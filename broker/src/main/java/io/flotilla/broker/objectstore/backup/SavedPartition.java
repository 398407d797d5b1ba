package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A partition's committed log start and manifest: all that a restore needs to know of it.
 *
 * @param stableOffset the objects have the marker of every transaction that begins below it; or {@link #UNKNOWN}
 */
public record SavedPartition(long logStartOffset, Manifest manifest, long stableOffset) {
    public static final long UNKNOWN = -1;

    /** A partition that never saved anything. */
    public static final SavedPartition EMPTY = new SavedPartition(0, Manifest.EMPTY);

    public SavedPartition(long logStartOffset, Manifest manifest) {
        this(logStartOffset, manifest, UNKNOWN);
    }

    /** Where a restored log continues. */
    public long endOffset() {
        return Math.max(logStartOffset, manifest.endOffset());
    }

    /**
     * The state in which a restored log begins: it has no Raft entries, so its index is its end offset, and its term is above every
     * leader epoch of its records. It starts at the first object that still exists.
     */
    public SavedPartition adopt(Predicate<RemoteObject> exists) {
        long end = endOffset();
        if (end == 0) {
            return EMPTY;
        }
        List<RemoteObject> objects = manifest.from(logStartOffset).stream()
                .dropWhile(exists.negate())
                .toList();
        long start = objects.isEmpty()
                ? end
                : Math.max(logStartOffset, objects.get(0).baseOffset());
        List<EpochStart> epochs = objects.isEmpty() ? List.of() : manifest.epochs();
        return new SavedPartition(
                start, new Manifest(end, manifest.term() + 1, objects, epochs, end, end), stableOffset);
    }

    /** Returns the same state with another list of objects. */
    public SavedPartition withObjects(List<RemoteObject> objects) {
        return new SavedPartition(logStartOffset, manifest.withObjects(objects), stableOffset);
    }

    SavedPartition after(List<RemoteObject> older) {
        return withObjects(
                Stream.concat(older.stream(), manifest.objects().stream()).toList());
    }

    public void write(ByteBuf out) {
        ManifestCodec.write(out.writeLong(logStartOffset), manifest);
    }

    public static SavedPartition read(ByteBuf in) {
        return new SavedPartition(in.readLong(), ManifestCodec.read(in));
    }

    /** Writes a leader's save, which alone ends with the stable offset. */
    public void writeWithStableOffset(ByteBuf out) {
        write(out);
        if (stableOffset != UNKNOWN) {
            out.writeLong(stableOffset);
        }
    }

    static SavedPartition readWithStableOffset(ByteBuf in) {
        return new SavedPartition(in.readLong(), ManifestCodec.read(in), in.isReadable() ? in.readLong() : UNKNOWN);
    }
}
