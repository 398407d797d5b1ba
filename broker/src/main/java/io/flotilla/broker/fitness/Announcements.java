package io.flotilla.broker.fitness;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lets a broker fetch the leader announcements that a broken link keeps from it. Thread-safe. */
public interface Announcements {
    /** The version of a broker that has no snapshot. */
    long NO_VERSION = -1;

    /**
     * All that a broker has announced.
     *
     * @param reports on the heap; null if the asking broker already has this version
     */
    record Snapshot(long version, @Nullable ByteBuf reports) {}

    /** Returns this broker's announcements. */
    CompletableFuture<Snapshot> snapshot(long knownVersion);

    /** Counts the frames of announcements that have come over a broker's link. */
    long framesFrom(int broker);

    /** Replaces a broker's announcements, unless {@link #framesFrom} has passed {@code frames}: the link's news may be newer. */
    void replace(int broker, long incarnation, long frames, ByteBuf reports);
}
