package io.flotilla.log.compact;

import io.flotilla.log.model.HashSecret;
import org.jspecify.annotations.NullMarked;

/**
 * The 128-bit SipHash-2-4 of one key at a time. Compaction takes two keys with one digest for the same key. Without the secret, nobody
 * can choose such keys, or keys that crowd one part of a table. Not thread-safe.
 */
@NullMarked
final class KeyDigest {
    private final HashSecret secret;
    private long v0;
    private long v1;
    private long v2;
    private long v3;
    private long high;
    private long low;

    /** The bytes of the key after its last whole word. */
    private long tail;

    private int keyBytes;

    KeyDigest(HashSecret secret) {
        this.secret = secret;
    }

    /** Starts on a key. */
    void reset() {
        tail = 0;
        keyBytes = 0;
        v0 = secret.first() ^ 0x736f6d6570736575L;
        v1 = secret.second() ^ 0x646f72616e646f6dL ^ 0xee;
        v2 = secret.first() ^ 0x6c7967656e657261L;
        v3 = secret.second() ^ 0x7465646279746573L;
    }

    /** Takes the key's next bytes. */
    void update(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            tail |= (bytes[i] & 0xffL) << (keyBytes % Long.BYTES * Byte.SIZE);
            if (++keyBytes % Long.BYTES == 0) {
                absorb(tail);
                tail = 0;
            }
        }
    }

    /** Becomes the digest of the bytes since the {@link #reset}. */
    KeyDigest finish() {
        absorb(tail | (long) keyBytes << 56);
        v2 ^= 0xee;
        low = squeeze();
        v1 ^= 0xdd;
        high = squeeze();
        return this;
    }

    long high() {
        return high;
    }

    long low() {
        return low;
    }

    /** Maps the digest evenly to a number from 0 to {@code count - 1}. */
    int slot(int count) {
        return (int) (((high >>> Integer.SIZE) * count) >>> Integer.SIZE);
    }

    private void absorb(long word) {
        v3 ^= word;
        twoRounds();
        v0 ^= word;
    }

    private long squeeze() {
        twoRounds();
        twoRounds();
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private void twoRounds() {
        for (int i = 0; i < 2; i++) {
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
        }
    }
}
