package io.flotilla.log.compact;

import org.jspecify.annotations.NullMarked;

/** A Bloom filter of keys. It may take a new key for a known one, but never the reverse. Not thread-safe. */
@NullMarked
final class SeenKeys {
    private static final int BITS_PER_KEY = 4;
    private static final int BIT_NUMBER_WIDTH = 6;

    /** All bits of a key are in one word, so that a key costs one cache miss. */
    private final long[] words;

    SeenKeys(long maxBytes) {
        words = new long[(int) Math.max(1, Math.min(maxBytes / Long.BYTES, Integer.MAX_VALUE / 2))];
    }

    /** Adds a key, and returns whether it is certainly new. */
    boolean add(KeyDigest key) {
        long bits = 0;
        for (int i = 0; i < BITS_PER_KEY; i++) {
            bits |= 1L << (key.low() >>> (i * BIT_NUMBER_WIDTH));
        }
        int word = key.slot(words.length);
        boolean isNew = (words[word] & bits) != bits;
        words[word] |= bits;
        return isNew;
    }

    long bytes() {
        return (long) words.length * Long.BYTES;
    }
}
