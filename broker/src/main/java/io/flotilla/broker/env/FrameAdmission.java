package io.flotilla.broker.env;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/** Decides from the first bytes of a frame whether the connection may read the rest now. Called on the connection's loop. */
@NullMarked
public interface FrameAdmission {
    /**
     * May be called many times for one frame. An implementation that returns false has {@linkplain Connection#setReading stopped reading},
     * and is asked again after it resumes. The frames that arrive with a connection's end are delivered without this call.
     *
     * @param frameBytes the frame's length
     * @param apiKey the frame's first two bytes
     */
    boolean admits(int frameBytes, short apiKey);

    /** What a network calls. The frame begins at the index {@code start} of the bytes that have arrived, which stay the caller's. */
    default boolean admits(int frameBytes, ByteBuf arrived, int start) {
        return admits(frameBytes, arrived.getShort(start));
    }

    /** Whether the frames may be a client's. A busy loop makes those wait for a turn, and never another broker's. */
    default boolean isClient() {
        return false;
    }

    /** The admitted frame has arrived in full, and waits for its turn. */
    default void queued() {}
}
