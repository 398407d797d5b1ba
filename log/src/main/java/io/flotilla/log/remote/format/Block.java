package io.flotilla.log.remote.format;

/**
 * Consecutive whole batches of an object: the unit of its indexes and checksums.
 *
 * @param baseOffset offset of the first record
 * @param endOffset offset after the last record
 * @param position its first byte in the object
 * @param maxTimestamp the largest timestamp in its batch headers, or -1
 * @param crc CRC-32C of all its bytes. Unlike a batch's own CRC, it covers base offsets and leader epochs.
 */
public record Block(long baseOffset, long endOffset, long position, int length, long maxTimestamp, int crc) {
    /** The position after its last byte. */
    public long endPosition() {
        return position + length;
    }
}
