package io.flotilla.log.index;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * New ends for the two index files of a segment. Each replaces whatever its file holds from that position on, so a write can be
 * repeated. Nobody changes or consumes the buffers.
 */
@NullMarked
public record IndexWrite(
        long baseOffset, long offsetsPosition, ByteBuffer offsets, long timesPosition, ByteBuffer times) {
    /** Whether it keeps nothing of the files. */
    public boolean replacesFiles() {
        return offsetsPosition == 0 && timesPosition == 0;
    }
}
