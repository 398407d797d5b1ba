package io.flotilla.broker.objectstore.undo;

import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Saved records that have left a partition's backup, and the objects that still hold them. Immutable.
 *
 * @param deletedMs when they left, in milliseconds since the epoch
 * @param tiered whether the objects belong to tiered storage, or else to a copy
 * @param objects by end offset; the first and the last may reach beyond the range
 * @param epochs where the leader epochs of tiered objects start
 */
public record DeletedRange(
        long deletedMs,
        Cause cause,
        long startOffset,
        long endOffset,
        boolean tiered,
        List<RemoteObject> objects,
        List<EpochStart> epochs) {
    /** The store has a cause as its index here. */
    private static final List<Cause> CODES = List.of(Cause.LOG_START, Cause.COMPACTION, Cause.SWITCHED_OFF);

    /** Why records left. */
    public enum Cause {
        LOG_START("trim or retention"),
        COMPACTION("compaction"),
        SWITCHED_OFF("backup switched off");

        private final String label;

        Cause(String label) {
            this.label = label;
        }

        /** For operators. */
        public String label() {
            return label;
        }
    }

    /** The part of a copy below an offset. */
    public static DeletedRange of(long nowMs, Cause cause, Generation copy, long endOffset) {
        long end = Math.min(endOffset, copy.endOffset());
        return new DeletedRange(
                nowMs, cause, copy.startOffset(), end, false, startingBelow(copy.objects(), end), List.of());
    }

    /** The tiered records between two offsets. */
    public static DeletedRange of(long nowMs, Cause cause, Manifest manifest, long startOffset, long endOffset) {
        List<RemoteObject> objects = startingBelow(manifest.from(startOffset), endOffset);
        long start = objects.isEmpty()
                ? startOffset
                : Math.max(startOffset, objects.get(0).baseOffset());
        return new DeletedRange(
                nowMs, cause, start, Math.min(endOffset, manifest.endOffset()), true, objects, manifest.epochs());
    }

    private static List<RemoteObject> startingBelow(List<RemoteObject> objects, long offset) {
        return objects.stream()
                .takeWhile(object -> object.baseOffset() < offset)
                .toList();
    }

    public boolean isEmpty() {
        return objects.isEmpty() || endOffset <= startOffset;
    }

    public Stream<String> keys() {
        return objects.stream().map(object -> tiered ? object.key() : object.copyKey());
    }

    /** Whether {@code next} repeats this range, as a retry does, or moves the log start further in the same period. */
    boolean isContinuedBy(DeletedRange next, long periodMs) {
        if (cause != next.cause || tiered != next.tiered || next.startOffset > endOffset) {
            return false;
        }
        return cause == Cause.LOG_START
                ? deletedMs / periodMs == next.deletedMs / periodMs
                : objects.equals(next.objects);
    }

    DeletedRange plus(DeletedRange next) {
        return new DeletedRange(
                Math.max(deletedMs, next.deletedMs),
                cause,
                startOffset,
                Math.max(endOffset, next.endOffset),
                tiered,
                extend(objects, next.objects, RemoteObject::endOffset),
                extend(epochs, next.epochs, EpochStart::epoch));
    }

    /** Continues a sorted list with those elements of another that come after its last. */
    static <T> List<T> extend(List<T> first, List<T> second, ToLongFunction<T> order) {
        long last = first.isEmpty() ? -1 : order.applyAsLong(first.getLast());
        return Stream.concat(first.stream(), second.stream().filter(each -> order.applyAsLong(each) > last))
                .toList();
    }

    void write(ByteBuf out) {
        out.writeLong(deletedMs)
                .writeByte(CODES.indexOf(cause))
                .writeLong(startOffset)
                .writeLong(endOffset)
                .writeBoolean(tiered);
        ManifestCodec.writeObjects(out, objects);
        ManifestCodec.writeEpochs(out, epochs);
    }

    static DeletedRange read(ByteBuf in) {
        return new DeletedRange(
                in.readLong(),
                CODES.get(in.readByte()),
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                ManifestCodec.readObjects(in),
                ManifestCodec.readEpochs(in));
    }
}
