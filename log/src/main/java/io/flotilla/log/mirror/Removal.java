package io.flotilla.log.mirror;

/**
 * The records that a failover at a cut gives up: all from {@code cutOffset} to {@code endOffset}, and those of the transactions that
 * were open at the cut, which begin no earlier than {@code startOffset}. Markers and offsets stay.
 */
public record Removal(long startOffset, long cutOffset, long endOffset) {
    public Removal {
        if (startOffset < 0 || startOffset > cutOffset || cutOffset > endOffset) {
            throw new IllegalArgumentException(
                    "offsets out of order: " + startOffset + ", " + cutOffset + ", " + endOffset);
        }
    }
}
