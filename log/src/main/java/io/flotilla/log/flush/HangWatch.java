package io.flotilla.log.flush;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;

/** Notices a disk that has work and completes none of it. Thread-safe. */
@NullMarked
final class HangWatch {
    /** A disk that is merely busy completes a sync in this time. */
    private static final int HANGING_SECONDS = 10;

    private final Path directory;
    private final Logger log;
    private volatile boolean progressed;
    private volatile int idleSeconds;

    HangWatch(Path directory, Logger log) {
        this.directory = directory;
        this.log = log;
    }

    void progressed() {
        progressed = true;
    }

    /** To be called every second, by one thread at a time. */
    void tick(boolean hasWork) {
        boolean wasHanging = isHanging();
        if (progressed || !hasWork) {
            progressed = false;
            idleSeconds = 0;
        } else {
            idleSeconds = idleSeconds() + 1;
        }
        if (isHanging() && !wasHanging) {
            log.error(
                    "Log directory {} hangs: no write has completed for {} s. Leadership moves to"
                            + " other brokers where possible. Check the disk and the kernel log",
                    directory,
                    HANGING_SECONDS);
        } else if (wasHanging && !isHanging()) {
            log.info("Log directory {} completes writes again", directory);
        }
    }

    int idleSeconds() {
        return idleSeconds;
    }

    boolean isHanging() {
        return idleSeconds >= HANGING_SECONDS;
    }
}
