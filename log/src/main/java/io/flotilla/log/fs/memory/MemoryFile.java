package io.flotilla.log.fs.memory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A file of a {@link MemoryFileSystem}: what programs see, and what a power loss would leave. Guarded by its owner. */
final class MemoryFile {
    /** The unit that a disk writes whole. */
    private static final int SECTOR = 512;

    /** A write, or with null bytes a truncation to the position, that is not durable yet. */
    private record Change(long position, byte[] bytes) {}

    /** Bytes that grow as needed; those beyond the size are zero. */
    private static final class Content {
        byte[] bytes = new byte[0];
        int size;

        void write(long position, byte[] source, int from, int length) {
            int end = Math.toIntExact(position + length);
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, bytes.length * 2));
            }
            System.arraycopy(source, from, bytes, (int) position, length);
            size = Math.max(size, end);
        }

        void truncate(long to) {
            if (to < size) {
                Arrays.fill(bytes, (int) to, size, (byte) 0);
                size = (int) to;
            }
        }
    }

    /** The unit in which the system reads, and writes what is not all of one. */
    private static final int PAGE = 4096;

    /** Numbers of pages that the disk does not give any more. */
    private final Set<Long> spoilt = new HashSet<>();

    /** Numbers of pages that were evicted, and not read since. */
    private final BitSet uncached = new BitSet();

    private Content visible = new Content();
    private Content durable = new Content();
    private final List<Change> pending = new ArrayList<>();

    /** How many changes have left {@link #pending}, which therefore begins with the change of this number. */
    private long firstPending;

    long modifiedMs = Long.MAX_VALUE;

    MemoryFile copy() {
        MemoryFile copy = new MemoryFile();
        copy.visible.write(0, visible.bytes, 0, visible.size);
        copy.durable.write(0, durable.bytes, 0, durable.size);
        copy.pending.addAll(pending);
        copy.spoilt.addAll(spoilt);
        copy.modifiedMs = modifiedMs;
        return copy;
    }

    long size() {
        return visible.size;
    }

    int read(ByteBuffer target, long position) throws IOException {
        int length = (int) Math.max(0, Math.min(target.remaining(), visible.size - position));
        requireReadable(position, position + length);
        if (length > 0) {
            target.put(visible.bytes, (int) position, length);
            load(position, position + length);
        }
        return length;
    }

    /** Brings a range into the page cache, and returns whether any of it was not there. */
    boolean load(long from, long to) {
        int missing = uncached.cardinality();
        uncached.clear((int) (from / PAGE), (int) Math.ceilDiv(to, PAGE));
        return uncached.cardinality() < missing;
    }

    /** Drops the pages that lie wholly within a range from the page cache. */
    void evict(long from, long to) {
        int first = (int) Math.ceilDiv(from, PAGE);
        uncached.set(first, (int) Math.max(first, Math.min(to, visible.size) / PAGE));
    }

    long cachedBytes() {
        return visible.size - (long) uncached.cardinality() * PAGE;
    }

    private void requireReadable(long from, long to) throws IOException {
        for (long page : spoilt) {
            if (page * PAGE < to && (page + 1) * PAGE > from) {
                throw new IOException("Input/output error");
            }
        }
    }

    /** A disk puts a good page in the place of a bad one when it is written whole; before a part is written, it is read. */
    void write(byte[] bytes, long position) throws IOException {
        long end = position + bytes.length;
        spoilt.removeIf(page -> page * PAGE >= position && (page + 1) * PAGE <= end);
        requireReadable(position, end);
        visible.write(position, bytes, 0, bytes.length);
        load(position, end);
        pending.add(new Change(position, bytes));
    }

    /** What is written from the beginning of a page on after this is in a page of its own. */
    void truncate(long size) throws IOException {
        if (size < visible.size) {
            requireReadable(size, size);
            spoilt.removeIf(page -> page * PAGE >= size);
        }
        load(size, Math.max(size, visible.size));
        visible.truncate(size);
        pending.add(new Change(size, null));
    }

    /** How many changes it has had. */
    long changes() {
        return firstPending + pending.size();
    }

    /** Makes its first so many changes durable. */
    void sync(long changes) {
        int covered = (int) Math.max(0, changes - firstPending);
        for (int i = 0; i < covered; i++) {
            apply(pending.get(i));
        }
        firstPending += covered;
        pending.subList(0, covered).clear();
    }

    /** A failed sync: the pages count as clean though they were not written. */
    void loseUnsynced() {
        firstPending = changes();
        pending.clear();
    }

    /**
     * Decides what the disk kept of what was not synced. Each sector on its own may have missed the latest changes, but never
     * an earlier change than one it has: it was written, if at all, as it stood in the cache at some moment.
     *
     * @param inOrder whether a sector is kept only with all sectors before it, so that there are no holes
     */
    void losePower(RandomGenerator random, boolean inOrder) {
        int mood = random.nextInt(4);
        int[] kept = new int[sectors()];
        for (int sector = 0; sector < kept.length; sector++) {
            kept[sector] = mood < 2 ? mood * pending.size() : random.nextInt(pending.size() + 1);
        }
        if (inOrder && mood >= 2 && !pending.isEmpty()) {
            int end = random.nextInt((int) (pending.get(0).position() / SECTOR), kept.length);
            Arrays.setAll(kept, sector -> sector < end ? pending.size() : 0);
        }
        for (int i = 0; i < pending.size(); i++) {
            apply(pending.get(i), i, kept);
        }
        loseUnsynced();
        visible = new Content();
        visible.write(0, durable.bytes, 0, durable.size);
        spoilt.removeIf(page -> page * PAGE >= visible.size);
        uncached.clear(visible.size / PAGE, Integer.MAX_VALUE);
    }

    private int sectors() {
        long most = durable.size;
        for (Change change : pending) {
            most = Math.max(most, change.position() + (change.bytes() == null ? 0 : change.bytes().length));
        }
        return (int) (most / SECTOR) + 1;
    }

    /** Applies a change where the sector has kept it. */
    private void apply(Change change, int number, int[] kept) {
        if (change.bytes() == null) {
            if (number < kept[(int) (change.position() / SECTOR)]) {
                durable.truncate(change.position());
            }
            return;
        }
        int length = change.bytes().length;
        for (int from = 0; from < length; ) {
            long position = change.position() + from;
            int count = Math.min(SECTOR - (int) (position % SECTOR), length - from);
            if (number < kept[(int) (position / SECTOR)]) {
                durable.write(position, change.bytes(), from, count);
            }
            from += count;
        }
    }

    private void apply(Change change) {
        if (change.bytes() == null) {
            durable.truncate(change.position());
        } else {
            durable.write(change.position(), change.bytes(), 0, change.bytes().length);
        }
    }

    void spoil(long position) {
        spoilt.add(position / PAGE);
    }

    void flip(long position, int mask) {
        visible.bytes[(int) position] ^= (byte) mask;
        if (position < durable.size) {
            durable.bytes[(int) position] ^= (byte) mask;
        }
    }
}
