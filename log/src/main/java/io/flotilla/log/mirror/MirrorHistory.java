package io.flotilla.log.mirror;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The mirror entries that a log must remember: those that a truncation may remove or expose, and the one in force before each segment,
 * where snapshots for followers and forced recoveries end. So it grows with the segments, not with the source's elections. Not
 * thread-safe.
 */
public final class MirrorHistory {
    private record Entry(long index, MirrorMark mark) {}

    /** By index. */
    private final List<Entry> entries = new ArrayList<>(0);

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The newest mark, committed or not; null if the log never was a mirror. */
    public @Nullable MirrorMark latest() {
        return at(Long.MAX_VALUE);
    }

    /** The mark in force at the commit index, a later one, or the last index before a segment. */
    public @Nullable MirrorMark at(long index) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (entries.get(i).index() <= index) {
                return entries.get(i).mark();
            }
        }
        return null;
    }

    /**
     * Notes an appended entry, and forgets the committed ones that another committed one of the same segment has replaced.
     *
     * @param segmentOf the same number for indexes of one segment, and for all before the first
     */
    public void append(long index, MirrorMark mark, long committedIndex, LongUnaryOperator segmentOf) {
        for (int i = entries.size() - 1; i > 0; i--) {
            long later = entries.get(i).index();
            if (later <= committedIndex
                    && segmentOf.applyAsLong(later)
                            == segmentOf.applyAsLong(entries.get(i - 1).index())) {
                entries.remove(i - 1);
            }
        }
        entries.add(new Entry(index, mark));
    }

    public void truncateFrom(long index) {
        entries.removeIf(entry -> entry.index() >= index);
    }

    /** A copy without the entries after an index. */
    public MirrorHistory upTo(long index) {
        MirrorHistory copy = new MirrorHistory();
        copy.entries.addAll(entries);
        copy.truncateFrom(index + 1);
        return copy;
    }

    /** Layout: count int32; for each entry its index int64 and its value. */
    public void writeTo(ByteBuf out) {
        out.writeInt(entries.size());
        entries.forEach(entry -> MirrorCodec.write(out.writeLong(entry.index()), entry.mark()));
    }

    /** Reads what {@link #writeTo} wrote. */
    public static MirrorHistory readFrom(ByteBuf in) {
        MirrorHistory history = new MirrorHistory();
        for (int count = in.readInt(); count > 0; count--) {
            history.entries.add(new Entry(in.readLong(), MirrorCodec.read(in)));
        }
        return history;
    }
}
