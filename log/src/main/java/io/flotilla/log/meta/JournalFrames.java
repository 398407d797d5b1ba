package io.flotilla.log.meta;

import io.flotilla.log.fs.BitFlip;
import io.flotilla.log.fs.TornTail;
import io.flotilla.log.model.GroupId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * The format of the {@link HardStateJournal}: frames end to end, one or more per write:
 *
 * <pre>
 *  0 magic    int32
 *  4 crc      int32   CRC-32C of everything after it
 *  8 synced   int64   bytes of the file that had been synced when the frame was written
 * 16 count    int32   groups that follow, at most {@value #MOST_GROUPS}
 * 20 groups           each: topic id 16 bytes, partition int32, known int8 (0: forget it), term int32, voted for int32,
 *                     committed index int64
 * </pre>
 *
 * <p>That is the {@link FrameLayout#PLAIN} layout. In the {@link FrameLayout#CHECKED} one, a CRC-32C of {@code synced} and {@code count}
 * precedes the groups, and a filler follows them.
 *
 * <p>From 2 on, {@code known} also says that the committed entry's term is at most {@code known - 2} below the group's.
 *
 * <p>A file gets its name with one frame in it at least, synced. A later one that is not whole was being written when the process
 * ended, unless another says that it had been synced: then the file is damaged; so it is if the frame is whole but for one
 * flipped bit. A crash leaves only the beginning of a frame or, after a power loss, sectors of zeros in it.
 */
final class JournalFrames {
    private static final FrameLayout WRITTEN = FrameLayout.CHECKED;
    private static final int MAGIC = FrameLayout.PLAIN.magic;
    private static final int CHECKED_FROM = 8;
    private static final int COUNT = 16;
    private static final int HEADER_CRC = 20;
    private static final int HEADER = FrameLayout.PLAIN.headerBytes;
    private static final int GROUP = FrameLayout.GROUP_BYTES;
    private static final int PARTITION = 16;
    private static final int KNOWN = 20;
    private static final int TERM = 21;
    private static final int COMMITTED = 29;
    private static final int SECTOR = 512;
    private static final int KNOWN_WITH_TERM = 2;
    private static final int MOST_GROUPS = 4096;

    /** Stands in the first frame of a file that knows no group. */
    private static final GroupId NO_GROUP = new GroupId(new UUID(0, 0), 0);

    private JournalFrames() {}

    /** Bytes that frames of this many groups take. */
    static long sizeOf(int groups) {
        int rest = groups % MOST_GROUPS;
        return (long) WRITTEN.length(MOST_GROUPS) * (groups / MOST_GROUPS) + (rest == 0 ? 0 : WRITTEN.length(rest));
    }

    /** Encodes a whole file, which is to have been synced before it gets its name: each frame says so of all. */
    static ByteBuffer encodeFile(Collection<GroupId> groups, Function<GroupId, GroupState> states) {
        List<GroupId> all = List.copyOf(groups);
        List<GroupId> some = all.isEmpty() ? List.of(NO_GROUP) : all;
        return encode(some, states, sizeOf(some.size()));
    }

    /**
     * Encodes the state of groups.
     *
     * @param states the state of a group, or null to have it forgotten
     * @param synced bytes of the file synced so far
     */
    static ByteBuffer encode(Collection<GroupId> groups, Function<GroupId, GroupState> states, long synced) {
        GroupId[] all = groups.toArray(new GroupId[0]);
        ByteBuffer out = ByteBuffer.allocate((int) sizeOf(all.length));
        for (int from = 0; from < all.length; from += MOST_GROUPS) {
            int count = Math.min(MOST_GROUPS, all.length - from);
            int start = out.position();
            out.putInt(WRITTEN.magic).putInt(0).putLong(synced).putInt(count);
            out.putInt(crc(out.array(), start + CHECKED_FROM, start + HEADER_CRC));
            for (int i = from; i < from + count; i++) {
                encode(out, all[i], states.apply(all[i]));
            }
            while (out.position() < start + WRITTEN.length(count)) {
                out.put(FrameLayout.FILLER);
            }
            out.putInt(start + Integer.BYTES, crc(out.array(), start + CHECKED_FROM, out.position()));
        }
        return out.flip();
    }

    private static void encode(ByteBuffer out, GroupId group, GroupState state) {
        out.putLong(group.topicId().getMostSignificantBits());
        out.putLong(group.topicId().getLeastSignificantBits());
        out.putInt(group.partition());
        out.put((byte) (state == null ? 0 : known(state)));
        out.putInt(state == null ? 0 : state.term());
        out.putInt(state == null ? 0 : state.votedFor());
        out.putLong(state == null ? 0 : state.committed());
    }

    private static int known(GroupState state) {
        int termsBelow = Math.max(0, state.term() - state.committedTerm());
        return state.committedTerm() > 0 && termsBelow <= Byte.MAX_VALUE - KNOWN_WITH_TERM
                ? KNOWN_WITH_TERM + termsBelow
                : 1;
    }

    /**
     * How a replay went.
     *
     * @param wholeBytes up to here all frames are good
     * @param damaged whether what follows is damaged; else it was being written
     */
    record Replayed(long wholeBytes, boolean damaged) {}

    /**
     * Reads frames from the start of the file up to one that was being written. Damaged ones are passed over.
     *
     * @param lastStop how the process that wrote the file ended
     * @param target given each group's state, or null to forget the group; later ones replace earlier ones
     */
    static Replayed replay(byte[] content, LastStop lastStop, BiConsumer<GroupId, GroupState> target) {
        ByteBuffer in = ByteBuffer.wrap(content.clone());
        long damaged = -1;
        long synced = 1;
        // A bad frame's own magic may be garbled, so the frames before it say which layout it has.
        FrameLayout layout = FrameLayout.PLAIN;
        while (in.hasRemaining()) {
            int start = in.position();
            if (frameLength(in, start) < 0
                    && !(start >= synced && layout == FrameLayout.PLAIN && restoreTail(in, start, lastStop))) {
                if (start >= synced && isTorn(layout, in, start, lastStop)) {
                    return new Replayed(damaged < 0 ? start : damaged, damaged >= 0);
                }
                damaged = damaged < 0 ? start : damaged;
                in.position(nextFrame(in, start + 1));
                continue;
            }
            synced = Math.max(synced, in.getLong(start + CHECKED_FROM));
            layout = layoutAt(in, start);
            int count = in.getInt(start + COUNT);
            in.position(start + layout.headerBytes);
            for (int left = count; left > 0; left--) {
                GroupId group = new GroupId(new UUID(in.getLong(), in.getLong()), in.getInt());
                int known = in.get();
                int term = in.getInt();
                int committedTerm = known < KNOWN_WITH_TERM ? 0 : term - (known - KNOWN_WITH_TERM);
                GroupState state = new GroupState(term, in.getInt(), in.getLong(), committedTerm);
                target.accept(group, known == 0 ? null : state);
            }
            in.position(start + layout.length(count));
        }
        return new Replayed(damaged < 0 ? content.length : damaged, damaged >= 0 || content.length < synced);
    }

    /** Whether a frame that is not whole was being written when the process ended. */
    private static boolean isTorn(FrameLayout layout, ByteBuffer in, int bad, LastStop lastStop) {
        if (lastStop == LastStop.CLEAN || isKnownSynced(in, bad)) {
            return false;
        }
        if (layout == FrameLayout.CHECKED) {
            // Only the frame's own bytes count: a torn frame after it does not excuse it.
            int end = bad + (hasCheckedHeader(in, bad) ? layout.length(in.getInt(bad + COUNT)) : layout.headerBytes);
            return end > in.limit() || lastStop.mayHaveLostSectors() && lacksSector(in, bad, end);
        }
        return (endsWithin(in, bad) || lastStop.mayHaveLostSectors() && lacksSector(in, bad, nextFrame(in, bad + 1)))
                && !isWholeButForOneBit(in, bad);
    }

    private static boolean hasCheckedHeader(ByteBuffer in, int start) {
        return in.limit() - start >= FrameLayout.CHECKED.headerBytes
                && layoutAt(in, start) == FrameLayout.CHECKED
                && isCount(in.getInt(start + COUNT), Integer.MAX_VALUE)
                && in.getInt(start + HEADER_CRC) == crc(in.array(), start + CHECKED_FROM, start + HEADER_CRC);
    }

    private static FrameLayout layoutAt(ByteBuffer in, int start) {
        return in.getInt(start) == FrameLayout.CHECKED.magic ? FrameLayout.CHECKED : FrameLayout.PLAIN;
    }

    /** Whether a sector between a bad frame's start and {@code end} has only zeros from that start on. */
    private static boolean lacksSector(ByteBuffer in, int bad, int end) {
        for (int from = bad; from < end; from += SECTOR - from % SECTOR) {
            int length = Math.min(SECTOR - from % SECTOR, in.limit() - from);
            if (in.slice(from, length).equals(ByteBuffer.allocate(length))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a later frame says that this one had been synced. */
    private static boolean isKnownSynced(ByteBuffer in, int bad) {
        for (int at = nextFrame(in, bad + 1); at < in.limit(); at = nextFrame(in, at + 1)) {
            if (in.getLong(at + CHECKED_FROM) > bad) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the frame had a {@link TornTail}, and is whole now. */
    private static boolean restoreTail(ByteBuffer in, int bad, LastStop lastStop) {
        if (!lastStop.mayHaveLostSectors() || in.limit() - bad < HEADER || isKnownSynced(in, bad)) {
            return false;
        }
        int count = in.getInt(bad + COUNT);
        return isCount(count, in.limit() - bad)
                && TornTail.restore(in.array(), bad, bad + HEADER + count * GROUP, () -> frameLength(in, bad) > 0);
    }

    /** Whether a frame is all there, but for one bit of it. */
    private static boolean isWholeButForOneBit(ByteBuffer in, int start) {
        int left = in.limit() - start;
        if (left < HEADER || Integer.bitCount(in.getInt(start) ^ MAGIC) > 1) {
            return false;
        }
        int noted = in.getInt(start + Integer.BYTES);
        int count = in.getInt(start + COUNT);
        if (isCount(count, left)) {
            int end = start + HEADER + count * GROUP;
            if (BitFlip.explains(crc(in.array(), start + CHECKED_FROM, end), noted, end - start - CHECKED_FROM)) {
                return true;
            }
        }
        byte[] frame = Arrays.copyOfRange(in.array(), start, in.limit());
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            int other = count ^ 1 << bit;
            if (isCount(other, left)) {
                ByteBuffer.wrap(frame).putInt(COUNT, other);
                if (crc(frame, CHECKED_FROM, HEADER + other * GROUP) == noted) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether so many groups can be in a frame, and in this many bytes. */
    private static boolean isCount(int count, int bytes) {
        return count >= 1 && count <= MOST_GROUPS && bytes >= HEADER + count * GROUP;
    }

    /** Whether the file ends before a frame does. */
    private static boolean endsWithin(ByteBuffer in, int start) {
        int left = in.limit() - start;
        if (left < HEADER) {
            return true;
        }
        int count = in.getInt(start + COUNT);
        return in.getInt(start) == MAGIC
                && count >= 1
                && count <= MOST_GROUPS
                && left < HEADER + count * GROUP
                && !hasGarbledGroup(in, start + HEADER);
    }

    /**
     * Whether a group between this position and the file's end has a negative number, which neither a write nor a lost sector leaves.
     * A garbled sector can raise a frame's count, so that the frame seems cut off.
     */
    private static boolean hasGarbledGroup(ByteBuffer in, int from) {
        for (int at = from; at <= in.limit() - GROUP; at += GROUP) {
            if (in.getInt(at + PARTITION) < 0
                    || in.get(at + KNOWN) < 0
                    || in.getInt(at + TERM) < 0
                    || in.getLong(at + COMMITTED) < 0) {
                return true;
            }
        }
        return false;
    }

    /** Where the next whole frame begins, at or after a position; the end if there is none. */
    private static int nextFrame(ByteBuffer in, int from) {
        for (int at = from; at <= in.limit() - HEADER; at++) {
            if (frameLength(in, at) > 0) {
                return at;
            }
        }
        return in.limit();
    }

    /** Length of the frame at a position, or -1 if there is no whole one. */
    private static int frameLength(ByteBuffer in, int start) {
        int left = in.limit() - start;
        if (left < HEADER || in.getInt(start) != MAGIC && !hasCheckedHeader(in, start)) {
            return -1;
        }
        int count = in.getInt(start + COUNT);
        int length = layoutAt(in, start).length(count);
        if (!isCount(count, left) || length > left) {
            return -1;
        }
        int crc = crc(in.array(), start + CHECKED_FROM, start + length);
        return crc == in.getInt(start + Integer.BYTES) ? length : -1;
    }

    private static int crc(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }
}
