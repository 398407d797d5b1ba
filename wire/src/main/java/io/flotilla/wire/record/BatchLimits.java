package io.flotilla.wire.record;

/**
 * What a topic's configuration asks of a batch.
 *
 * @param maxMessageBytes {@code max.message.bytes}: the largest batch, compressed and with its header
 * @param requireKeys every record needs a key, as in a topic with {@code cleanup.policy=compact}
 * @param timestampBeforeMaxMs {@code message.timestamp.before.max.ms}: how old a record may be
 * @param timestampAfterMaxMs {@code message.timestamp.after.max.ms}: how far in the future a record may be
 * @param maxDecompressedBytes the limit for the records of a compressed batch, once decompressed
 * @param maxRecordBytes {@code max.decompressed.message.bytes}: the limit for each of them, without its length field
 */
public record BatchLimits(
        int maxMessageBytes,
        boolean requireKeys,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        int maxDecompressedBytes,
        int maxRecordBytes) {

    /** Limits that hold neither keys nor timestamps against a batch. */
    public static BatchLimits ofSize(int maxMessageBytes, int maxDecompressedBytes) {
        return new BatchLimits(
                maxMessageBytes, false, Long.MAX_VALUE, Long.MAX_VALUE, maxDecompressedBytes, Integer.MAX_VALUE);
    }

    /** These limits, with {@code maxDecompressedBytes} lowered to the given bytes if it is above them. */
    public BatchLimits decompressingAtMost(int bytes) {
        return new BatchLimits(
                maxMessageBytes,
                requireKeys,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                Math.min(maxDecompressedBytes, bytes),
                maxRecordBytes);
    }
}
