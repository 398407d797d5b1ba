package io.flotilla.broker.objectstore.undo;

import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The deleted ranges of one partition whose objects must stay in the store. Immutable; methods that take the store block.
 *
 * @param ranges in the order of their deletion
 * @param forgottenMs the newest time at which records left the backup that no range holds any more, plus the range's grace, in milliseconds since the epoch by the
 *     partition leader's clock; 0 if none. A cut from before it may lack values. A trim without a delete delay does not count, because
 *     its gap shows. Since format version 10
 */
public record UndoList(List<DeletedRange> ranges, long forgottenMs) {
    public static final UndoList EMPTY = new UndoList(List.of());

    /** Moves of the log start merge into about this many ranges per delay, however often a client trims. */
    private static final int PERIODS = 100;

    private static final long MAX_GRACE_MS = 60_000;

    public UndoList(List<DeletedRange> ranges) {
        this(ranges, 0);
    }

    public static UndoList read(ObjectStore store, Origin origin) throws IOException {
        try {
            return new Folders(store).newest(folder(origin), UndoList::decode).orElse(EMPTY);
        } catch (CorruptObjectException e) {
            throw new CorruptObjectException(
                    folder(origin),
                    "lists deleted records and is unreadable. Put it back, or delete it to give them up: "
                            + e.getMessage());
        }
    }

    /** Throws {@link IllegalArgumentException} or {@link IndexOutOfBoundsException} for a malformed list. */
    public static UndoList decode(ByteBuf in) {
        List<DeletedRange> ranges = new ArrayList<>();
        while (in.isReadable() && in.readableBytes() != Long.BYTES) {
            ranges.add(DeletedRange.read(in));
        }
        return new UndoList(ranges, in.isReadable() ? in.readLong() : 0);
    }

    public void save(ObjectStore store, Origin origin, Revision revision) throws ObjectStoreException {
        new Folders(store).save(folder(origin), revision, this::write);
    }

    public void write(ByteBuf out) {
        ranges.forEach(range -> range.write(out));
        if (forgottenMs != 0) {
            out.writeLong(forgottenMs);
        }
    }

    /** The prefix under which {@link #save} writes. */
    public static String folder(Origin origin) {
        return Origin.topicPrefix(origin.clusterId(), origin.topicId()) + "undo/" + origin.partition() + "/";
    }

    public UndoList plus(DeletedRange range, long delayMs) {
        List<DeletedRange> more = new ArrayList<>(ranges);
        int last = more.size() - 1;
        if (last >= 0 && more.get(last).isContinuedBy(range, Math.max(1, delayMs / PERIODS))) {
            more.set(last, more.get(last).plus(range));
        } else {
            more.add(range);
        }
        return new UndoList(more, forgottenMs);
    }

    /** Records that the list lacks what left the backup at a time. */
    public UndoList forgetting(long deletedMs) {
        return new UndoList(ranges, Math.max(forgottenMs, deletedMs));
    }

    /**
     * Drops the ranges whose delay has ended. Their forgotten time includes the grace, because a cut's time is later than its marks, and
     * comes from another clock.
     */
    public UndoList forgetting(Predicate<DeletedRange> isOver, long delayMs) {
        return retain(isOver.negate())
                .forgetting(ranges.stream()
                        .filter(isOver)
                        .mapToLong(range -> range.deletedMs() + graceMs(delayMs))
                        .max()
                        .orElse(0));
    }

    /** How long a range outlasts a delay, in milliseconds. A rescue that finds it at the last moment has this long to borrow its objects. */
    public static long graceMs(long delayMs) {
        return Math.min(delayMs / 10, MAX_GRACE_MS);
    }

    /** The time of the last of the oldest ranges whose newest objects are missing, or 0. */
    public long lostUntilMs(ObjectStore store) throws ObjectStoreException {
        ObjectLookup lookup = new ObjectLookup(store);
        long lostMs = 0;
        for (DeletedRange range : ranges) {
            if (lookup.find(range.keys().reduce((older, newer) -> newer).orElseThrow())
                    .isPresent()) {
                break;
            }
            lostMs = range.deletedMs();
        }
        return lostMs;
    }

    /** Selects ranges, and leaves the forgotten time as it is. */
    public UndoList retain(Predicate<DeletedRange> kept) {
        return new UndoList(ranges.stream().filter(kept).toList(), forgottenMs);
    }

    public Stream<RemoteObject> objects() {
        return ranges.stream().flatMap(range -> range.objects().stream());
    }

    /** Whether a range names this tiered object. It searches by offset, and so costs little in a long list. */
    public boolean names(Origin origin, ObjectName name) {
        for (DeletedRange range : ranges) {
            List<RemoteObject> rest =
                    range.tiered() ? RemoteObject.endingAfter(range.objects(), name.baseOffset()) : List.of();
            if (!rest.isEmpty()
                    && rest.get(0).name().equals(name)
                    && rest.get(0).origin().equals(origin)) {
                return true;
            }
        }
        return false;
    }

    public Stream<String> keys() {
        return ranges.stream().flatMap(DeletedRange::keys);
    }
}
