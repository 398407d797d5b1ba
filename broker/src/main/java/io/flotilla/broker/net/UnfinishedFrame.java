package io.flotilla.broker.net;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts the buffer of the large frame that a connection is receiving. Each frame gets a new share, so the connections that stopped in
 * the middle of a frame are evicted first. Lives on the connection's loop.
 */
@NullMarked
final class UnfinishedFrame {
    private final ConnectionMemory memory;
    private final Runnable evict;
    private ConnectionMemory.@Nullable Share share;

    /** Whether the frame, of moderate size, has {@link FrameReader#MOST_LIKELY_BYTES} exempt instead of a share. */
    private boolean exempt;

    /** @param evict closes the connection; runs on any thread */
    UnfinishedFrame(ConnectionMemory memory, Runnable evict) {
        this.memory = memory;
        this.evict = evict;
    }

    /** Records the size of the buffer. A request that waits to be admitted has too small a buffer to count. */
    void update(int heldBytes) {
        if (heldBytes <= FrameReader.MAX_READ_BYTES) {
            return;
        }
        if (share == null && heldBytes <= FrameReader.MOST_LIKELY_BYTES) {
            exempt = exempt || memory.tryExempt(FrameReader.MOST_LIKELY_BYTES);
            if (exempt) {
                return;
            }
        }
        if (share == null) {
            share = memory.share(evict);
        }
        share.raiseTo(heldBytes);
    }

    /** The frame is complete, or the connection has closed. */
    void end() {
        if (exempt) {
            exempt = false;
            memory.endExempt(FrameReader.MOST_LIKELY_BYTES);
        }
        if (share != null) {
            share.release();
            share = null;
        }
    }
}
