package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.peer.StampExchange;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.ShortageException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the counters of this broker's log directories, and stores its peers' stamps in each of them. Each directory writes on its
 * own threads, so a full or hanging disk only stops its own counter. Thread-safe; does not block.
 */
@NullMarked
public final class DirectoryCounters implements StampExchange {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryCounters.class);

    /** Idle counters advance when the wall clock passes a multiple of this, so that one write stores the stamps of all peers. */
    private static final long IDLE_PERIOD_MS = 10_000;

    private final LogDirectories directories;
    private final List<Writer> writers;
    private final long run;
    private final Clock clock;
    private final Supplier<RollbackWatch> rollbacks;
    private final Runnable onPublished;

    /** Counters stand still until a peer answers. So a single broker writes nothing, and a crash loop pushes no run out of the history. */
    private volatile boolean hasPeers;

    /**
     * @param run random, and different for each start
     * @param onPublished runs on any thread when {@link #published} has changed
     */
    public DirectoryCounters(
            LogDirectories directories,
            long run,
            Clock clock,
            Supplier<RollbackWatch> rollbacks,
            Runnable onPublished) {
        this.directories = directories;
        this.writers = directories.opened().stream().map(Writer::new).toList();
        this.run = run;
        this.clock = clock;
        this.rollbacks = rollbacks;
        this.onPublished = onPublished;
    }

    /**
     * To be called every second.
     *
     * @param metadataOffset see {@link DirectoryCounter#advance}
     */
    public void tick(long metadataOffset) {
        for (Writer writer : writers) {
            writer.advanceIfDue(metadataOffset);
            writer.startSave();
        }
    }

    @Override
    public boolean check(int peer, List<DirectoryStamp> held) {
        boolean passed = rollbacks.get().check(peer, held);
        if (passed && !hasPeers) {
            hasPeers = true;
            tick(-1);
        }
        return passed;
    }

    @Override
    public List<DirectoryStamp> published() {
        return directories
                .working()
                .map(directory -> directory.counter().published())
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public List<UUID> directoryIds() {
        return directories.workingIds();
    }

    @Override
    public List<DirectoryStamp> stampsOf(int caller) {
        return directories.opened().stream()
                .flatMap(directory -> directory.counter().stampsOf(caller).stream())
                .distinct()
                .toList();
    }

    @Override
    public void remember(int caller, List<DirectoryStamp> stamps) {
        List<Long> knownRuns =
                stampsOf(caller).stream().map(DirectoryStamp::run).toList();
        directories.opened().forEach(directory -> directory.counter().remember(caller, stamps));
        // A restart is stored at once, because a rolling restart may stop this broker next.
        if (stamps.stream().anyMatch(stamp -> !knownRuns.contains(stamp.run()))) {
            writers.forEach(Writer::startSave);
        }
    }

    /** Decides when one directory's counter advances, and runs one save at a time. */
    private final class Writer {
        private final LogDirectory directory;
        private final AtomicBoolean saving = new AtomicBoolean();

        // As of the last advance. A race only adds an advance, which is harmless.
        private volatile long rounds = -1;
        private volatile long idlePeriod;

        Writer(LogDirectory directory) {
            this.directory = directory;
        }

        void advanceIfDue(long metadataOffset) {
            long period = clock.millis() / IDLE_PERIOD_MS;
            boolean isDue = rounds != directory.flushRounds() || idlePeriod != period;
            if (isDue && hasPeers && !saving.get()) {
                rounds = directory.flushRounds();
                idlePeriod = period;
                directory.counter().advance(run, metadataOffset);
            }
        }

        void startSave() {
            if (directory.failure() == null && directory.counter().hasChanges() && saving.compareAndSet(false, true)) {
                directory.blocking().execute(this::save);
            }
        }

        private void save() {
            DirectoryStamp before = directory.counter().published();
            try {
                directory.counter().save();
            } catch (ShortageException e) {
                LOG.debug("Cannot write the counter of {} yet", directory.path(), e);
            } catch (IOException e) {
                directory.fail("its counter cannot be written", e);
            } finally {
                saving.set(false);
            }
            if (!Objects.equals(before, directory.counter().published())) {
                onPublished.run();
            }
        }
    }
}
