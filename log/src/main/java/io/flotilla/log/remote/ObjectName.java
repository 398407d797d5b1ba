package io.flotilla.log.remote;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The last part of an object's key: {@code BASE-END-TERM-NONCE.records}. Names sort by offset. No two objects share a name, because the
 * term tells leaders apart and the nonce the attempts of one leader.
 *
 * @param baseOffset offset of the first record
 * @param endOffset offset after the last record
 * @param term the term of the leader that uploaded the object
 * @param nonce a random number; that of a merged object begins with {@code f01d}
 */
public record ObjectName(long baseOffset, long endOffset, int term, long nonce) {
    private static final Pattern FORM = Pattern.compile("(\\d{20})-(\\d{20})-(\\d{1,10})-([0-9a-f]{16})\\.records");

    private static final long MERGED_MARK = 0xf01d;
    private static final int MARK_BITS = 16;

    /** Turns a random number into the nonce of a merged object. */
    public static long mergedNonce(long random) {
        return MERGED_MARK << (Long.SIZE - MARK_BITS) | random >>> MARK_BITS;
    }

    /**
     * The nonce of an object that was rewritten without the records below an offset: a merge's mark, 16 bits of {@code attempt}, and
     * the offset's low 32 bits.
     */
    public static long erasedNonce(int attempt, long offset) {
        return MERGED_MARK << (Long.SIZE - MARK_BITS) | (attempt & 0xffffL) << Integer.SIZE | (offset & 0xffffffffL);
    }

    /** Whether a rewrite has removed the records below exactly this offset. */
    public boolean isErasedBelow(long offset) {
        return isMerged() && baseOffset < offset && offset < endOffset && (int) nonce == (int) offset;
    }

    /** Whether the object may hold records below an offset. */
    public boolean hasRecordsBelow(long offset) {
        return baseOffset < offset && !isErasedBelow(offset);
    }

    /** Whether a merge or a rewrite wrote the object. One upload in 65,536 has the mark by chance. */
    public boolean isMerged() {
        return nonce >>> (Long.SIZE - MARK_BITS) == MERGED_MARK;
    }

    /** Reads a name; empty if it is not that of an object with records. */
    public static Optional<ObjectName> parse(String name) {
        Matcher parts = FORM.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ObjectName(
                    Long.parseLong(parts.group(1)),
                    Long.parseLong(parts.group(2)),
                    Integer.parseInt(parts.group(3)),
                    Long.parseUnsignedLong(parts.group(4), 16)));
        } catch (NumberFormatException outOfRange) {
            return Optional.empty();
        }
    }

    /** Reads the last part of a key; see {@link #parse}. */
    public static Optional<ObjectName> ofKey(String key) {
        return parse(key.substring(key.lastIndexOf('/') + 1));
    }

    /** Whether this object holds all offsets of another. */
    public boolean covers(ObjectName other) {
        return baseOffset <= other.baseOffset && other.endOffset <= endOffset;
    }

    @Override
    public String toString() {
        // Sweeps and audits name every object of a partition, and String.format would take most of their time.
        return padded(baseOffset) + "-" + padded(endOffset) + "-" + term + "-"
                + HexFormat.of().toHexDigits(nonce) + ".records";
    }

    private static String padded(long offset) {
        String digits = Long.toString(offset);
        return "0".repeat(20 - digits.length()) + digits;
    }
}
