package io.flotilla.sim.world;

import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** The capacity of a disk, or of one direction of a link. Concurrent transfers take turns, so a small one can overtake a large one. */
@NullMarked
final class Bandwidth {
    private static final int TURN_BYTES = 16 << 10;

    private final SimWorld world;
    private final long bytesPerSecond;

    /** A lower rate while a fault lasts. */
    private long limit = Long.MAX_VALUE;

    /** When the last turn that was granted ends. */
    private long freeAt;

    Bandwidth(SimWorld world, long bytesPerSecond) {
        this.world = world;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Limits later turns to so many bytes per second; {@link Long#MAX_VALUE} ends that. */
    void limit(long newLimit) {
        limit = newLimit;
    }

    boolean isLimited() {
        return limit < bytesPerSecond;
    }

    /** Runs {@code done} in an event of its own, once the last byte has passed. */
    void transfer(long bytes, Runnable done) {
        transfer(bytes, part -> {}, done);
    }

    /** Also reports the size of each part that passes before the last. */
    void transfer(long bytes, LongConsumer passed, Runnable done) {
        long turn = Math.min(bytes, TURN_BYTES);
        freeAt = Math.max(freeAt, world.now()) + turn * SimWorld.SECOND / Math.min(limit, bytesPerSecond);
        world.after(
                freeAt - world.now(),
                turn == bytes
                        ? done
                        : () -> {
                            passed.accept(turn);
                            transfer(bytes - turn, passed, done);
                        });
    }
}
