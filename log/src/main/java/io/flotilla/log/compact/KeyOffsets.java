package io.flotilla.log.compact;

/**
 * The newest offset of each key of a part of a log, in memory of a fixed size: an open hash table of {@linkplain KeyDigest
 * digests}. Not thread-safe.
 */
final class KeyOffsets {
    /** Bytes that a key takes. */
    static final int ENTRY_BYTES = 24;

    private static final int ENTRY_LONGS = 3;
    /** Fuller than this the table is slow. */
    private static final double MOST_LOAD = 0.75;

    static final long NONE = -1;
    static final long FULL = -2;

    /** For each slot: two halves of the digest, and the offset + 1; 0 where there is none. */
    private final long[] slots;

    private final int slotCount;
    private final int mostKeys;
    private int keys;

    /**
     * A table in no more than so many bytes, and no more than it takes for so many keys.
     *
     * @param mostBytes at least a few entries are made room for, whatever this says
     */
    KeyOffsets(long mostBytes, long keysAtMost) {
        long wanted = (long) Math.ceil(keysAtMost / MOST_LOAD) + 1;
        long room = Math.max(4, Math.min(mostBytes / ENTRY_BYTES, Integer.MAX_VALUE / (ENTRY_LONGS + 1)));
        slotCount = (int) Math.min(wanted, room);
        mostKeys = Math.max(1, Math.min(slotCount - 1, (int) Math.ceil(slotCount * MOST_LOAD)));
        slots = new long[slotCount * ENTRY_LONGS];
    }

    /** Notes that a key has this offset, the largest so far. Returns the one that it had, {@link #NONE}, or {@link #FULL} if the key does not fit. */
    long put(KeyDigest key, long offset) {
        int at = find(key);
        long before = slots[at + 2] - 1;
        if (before == NONE) {
            if (keys == mostKeys) {
                return FULL;
            }
            keys++;
            slots[at] = key.high();
            slots[at + 1] = key.low();
        }
        slots[at + 2] = offset + 1;
        return before;
    }

    /** The offset of a key, or {@link #NONE}. */
    long get(KeyDigest key) {
        return slots[find(key) + 2] - 1;
    }

    /** Where in {@link #slots} the key is, or belongs. */
    private int find(KeyDigest key) {
        int at = key.slot(slotCount) * ENTRY_LONGS;
        while (slots[at + 2] != 0 && (slots[at] != key.high() || slots[at + 1] != key.low())) {
            at = at + ENTRY_LONGS == slots.length ? 0 : at + ENTRY_LONGS;
        }
        return at;
    }

    long bytes() {
        return (long) slotCount * ENTRY_BYTES;
    }
}
