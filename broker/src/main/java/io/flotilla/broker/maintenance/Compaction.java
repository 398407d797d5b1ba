package io.flotilla.broker.maintenance;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.LogCompaction;
import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.compact.Compactor.Progress;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.index.CorruptAbortFileException;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.HashSecret;
import io.flotilla.log.segment.CompactedSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction of one replica: asks the other members how far they have the log, has the log plan, and then drives the {@link
 * Compactor} in pieces in the background, with pauses that keep the rate. Segments are swapped in on the replica's loop. Used once.
 */
public final class Compaction {
    /** How it ended, if not with a failure. */
    public enum Outcome {
        COMPACTED,
        /** There was nothing to do. */
        NOTHING,
        /** The log went away, was replaced or needs a repair, or there was a shortage: to be tried again in time. */
        GIVEN_UP
    }

    /** The segments that it rewrites. */
    public enum Scope {
        /** All that may be compacted. */
        ALL,
        /** The clean ones, to remove expired tombstones. */
        TOMBSTONES
    }

    private static final Logger LOG = LoggerFactory.getLogger(Compaction.class);

    private final Replica replica;
    private final EventLoop loop;
    private final Executor blocking;
    private final Clock clock;
    private final PeerCopies peers;
    private final long keyMapBytes;
    private final HashSecret secret;
    private final MemoryPool memory;
    private final CleanerPace pace;
    private final Metrics metrics;
    private final CompletableFuture<Outcome> ended = new CompletableFuture<>();
    private Compactor compactor;
    private FileSystem files;
    private long read;
    private long written;

    /** @param loop where pauses are waited for */
    public Compaction(
            Replica replica,
            EventLoop loop,
            Executor blocking,
            Clock clock,
            PeerCopies peers,
            long keyMapBytes,
            HashSecret secret,
            MemoryPool memory,
            CleanerPace pace,
            Metrics metrics) {
        this.replica = replica;
        this.loop = loop;
        this.blocking = blocking;
        this.clock = clock;
        this.peers = peers;
        this.keyMapBytes = keyMapBytes;
        this.memory = memory;
        this.secret = secret;
        this.pace = pace;
        this.metrics = metrics;
    }

    /** Completes on any thread; fails with what the disk or the log's content objected. */
    public CompletableFuture<Outcome> run(Scope scope) {
        replica.loop()
                .call(this::everywhere)
                .thenApplyAsync(everywhereIndex -> plan(scope, everywhereIndex), replica.loop())
                .thenAcceptAsync(this::begin, blocking)
                .exceptionally(this::fail);
        return ended;
    }

    /**
     * Index up to which all members of the group have the log durably, and have removed what it makes obsolete. A member that lacks a
     * tombstone that others have dropped would keep what it deletes, for ever; and so would a new one that copies that from a
     * member that still has it, and goes on with a leader that has dropped the tombstone. While one does not answer, or knows of a change
     * of the members that is not known to be committed here, all tombstones stay: there may be a new member that was not asked.
     */
    private CompletableFuture<Long> everywhere() {
        List<Integer> others = new ArrayList<>();
        long here = replica.log().commitMark();
        replica.quorum().configuration().members().forEach(member -> {
            if (peers.isOther(member)) {
                others.add(member);
            }
        });
        return peers.positions(others, replica.id())
                .handle((positions, failure) ->
                        failure != null || positions.values().stream().anyMatch(answer -> answer.membersIndex() > here)
                                ? 0L
                                : positions.values().stream()
                                        .mapToLong(answer -> Math.min(answer.durableIndex(), answer.cleanedIndex()))
                                        .reduce(here, Math::min));
    }

    private CompactionPlan plan(Scope scope, long everywhereIndex) {
        if (!replica.isServing()) {
            return null;
        }
        TopicConfig config = replica.config();
        // A day's markers would dwarf a coordinator's state. Only a load that has already begun needs those of
        // compacted transactions.
        boolean retainsMarkers = !TopicNames.isInternal(replica.topic()) || replica.isLoading();
        CompactionSettings settings = new CompactionSettings(
                config.minCompactionLagMs(),
                config.deleteRetentionMs(),
                config.delete() ? config.retentionMs() : Retention.UNLIMITED,
                keyMapBytes,
                secret,
                retainsMarkers);
        LogCompaction log = replica.log().compaction();
        files = log.files();
        return scope == Scope.ALL
                ? log.plan(settings, everywhereIndex, clock.millis())
                : log.planTombstoneRemoval(settings, everywhereIndex, clock.millis());
    }

    private void begin(CompactionPlan plan) {
        if (plan == null) {
            ended.complete(Outcome.NOTHING);
        } else {
            compactor = new Compactor(files, plan);
            memory.hold(compactor.keyMapBytes(), ended);
            step();
        }
    }

    /** One piece. In the background. */
    private void step() {
        if (!replica.isServing()) {
            close(Outcome.GIVEN_UP);
            return;
        }
        Progress progress;
        try {
            progress = compactor.step(pace.stepBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long pauseMs = account();
        if (progress instanceof Progress.Compacted compacted) {
            pause(pauseMs, () -> swap(compacted.segment()));
        } else if (progress instanceof Progress.Done done) {
            replica.loop().execute(() -> replica.log().compaction().cleaned(done));
            LOG.info(
                    "{}: compacted up to offset {}: read {} bytes, wrote {}",
                    replica.name(),
                    done.cleanedTo(),
                    compactor.bytesRead(),
                    compactor.bytesWritten());
            if (compactor.unreadableBatches() > 0) {
                LOG.warn(
                        "{}: not compacting {} batches, because their records cannot be decoded or would take over 64 MiB",
                        replica.name(),
                        compactor.unreadableBatches());
            }
            close(Outcome.COMPACTED);
        } else {
            pause(pauseMs, this::stepInBackground);
        }
    }

    private long account() {
        long bytes = compactor.bytesRead() - read + compactor.bytesWritten() - written;
        metrics.cleanerReadBytes.add(compactor.bytesRead() - read);
        metrics.cleanerWrittenBytes.add(compactor.bytesWritten() - written);
        read = compactor.bytesRead();
        written = compactor.bytesWritten();
        return pace.record(replica.directory().background(), bytes);
    }

    private void pause(long ms, Runnable then) {
        if (ms > 0) {
            loop.schedule(then, ms);
        } else {
            then.run();
        }
    }

    private void stepInBackground() {
        CompletableFuture.runAsync(this::step, blocking).exceptionally(this::fail);
    }

    private void swap(CompactedSegment segment) {
        replica.loop()
                .call(() -> replica.log().compaction().swap(segment))
                .thenAcceptAsync(
                        swapped -> {
                            if (swapped) {
                                step();
                            } else {
                                close(Outcome.GIVEN_UP);
                            }
                        },
                        blocking)
                .exceptionally(this::fail);
    }

    private <T> T fail(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        while (cause instanceof UncheckedIOException) {
            cause = cause.getCause();
        }
        Throwable reason = cause;
        blocking.execute(() -> failed(reason));
        return null;
    }

    private void failed(Throwable cause) {
        boolean gone = !replica.isServing();
        if (cause instanceof DamagedLogException damaged) {
            replica.damaged(damaged.damage());
        }
        boolean corrupt = cause instanceof DamagedLogException || cause instanceof CorruptAbortFileException;
        if (cause instanceof ShortageException || corrupt || gone) {
            LOG.info("{}: compaction is postponed: {}", replica.name(), cause.toString());
            close(Outcome.GIVEN_UP);
            return;
        }
        close(null);
        ended.completeExceptionally(cause);
    }

    /** In the background. */
    private void close(Outcome outcome) {
        try {
            if (compactor != null) {
                compactor.close();
            }
        } catch (IOException e) {
            LOG.warn(
                    "{}: failed to delete compaction's temporary file; the next start retries: {}",
                    replica.name(),
                    e.toString());
        }
        if (outcome != null) {
            ended.complete(outcome);
        }
    }
}
