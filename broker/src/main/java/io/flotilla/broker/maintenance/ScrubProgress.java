package io.flotilla.broker.maintenance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.meta.ScrubPosition;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the scrub's position across restarts, in the first working log directory, and reports finished passes. On one loop. */
@NullMarked
final class ScrubProgress {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubProgress.class);
    private static final long SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LogDirectories directories;
    private final Clock clock;
    private final Counter passes;
    private volatile ScrubPosition position = ScrubPosition.NONE;
    private boolean unsaved;
    private long savedAtNanos;

    /** The last read or write of the file; each waits for the one before. */
    private CompletableFuture<Void> io = CompletableFuture.allOf();

    ScrubProgress(LogDirectories directories, Clock clock, Metrics metrics) {
        this.directories = directories;
        this.clock = clock;
        this.savedAtNanos = clock.nanoTime();
        this.passes = metrics.counter("flotilla_log_scrub_passes", "Scrub passes finished");
        metrics.gauge(
                        "flotilla_log_scrub_last_pass_timestamp_seconds",
                        "When the last scrub pass finished; 0 if none has")
                .follow(() -> TimeUnit.MILLISECONDS.toSeconds(position.lastPassMs()));
    }

    /** Reads the saved position. Completes on any thread. */
    CompletableFuture<Void> load() {
        return onDisk(directory -> {
            try {
                position = ScrubPosition.read(directory.files(), directory.path());
            } catch (IOException e) {
                LOG.warn("The scrub starts a new pass, because it cannot read its position: {}", e.getMessage());
            }
        });
    }

    ScrubPosition position() {
        return position;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The save handles its own failures.
    void reached(GroupId group, long index) {
        position = new ScrubPosition(position.lastPassMs(), group, index);
        unsaved = true;
        if (io.isDone() && clock.nanoTime() - savedAtNanos >= SAVE_INTERVAL_NANOS) {
            save();
        }
    }

    CompletableFuture<Void> finishPass() {
        position = new ScrubPosition(clock.millis(), null, 0);
        unsaved = true;
        passes.increment();
        return save();
    }

    /** Completes, on any thread, when no write is under way any more. */
    CompletableFuture<Void> save() {
        if (!unsaved) {
            return io;
        }
        unsaved = false;
        savedAtNanos = clock.nanoTime();
        return onDisk(directory -> {
            try {
                position.write(directory.files(), directory.path());
            } catch (ShortageException e) {
                LOG.debug("The scrub cannot save its position now: {}", e.getMessage());
            } catch (IOException e) {
                directory.fail("the scrub's position cannot be written", e);
            }
        });
    }

    private CompletableFuture<Void> onDisk(Consumer<LogDirectory> work) {
        directories
                .working()
                .findFirst()
                .filter(directory -> !directory.isHanging())
                .ifPresent(directory -> io = io.thenRunAsync(() -> work.accept(directory), directory.blocking()));
        return io;
    }
}
