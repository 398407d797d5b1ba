package io.flotilla.broker.objectstore.generation;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogId;
import io.flotilla.log.recovery.LogBuilder;
import io.flotilla.log.recovery.RestoredHistory;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.message.ReplicaCodes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates one replica's log from the base generation of a restored partition. All replicas must get the same log, so an object that has
 * gone since the restore listed it is no gap: another replica may have read it. Blocks; one thread at a time.
 */
public final class Download implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);

    /** What a step has led to. */
    public enum Progress {
        RUNNING,
        CREATED,
        /** Another replica has read other records. This one must start empty and copy their leader's log. */
        NEEDS_LEADER
    }

    private final LogId id;
    private final LogDirectory directory;
    private final RestorePoint base;
    private final Generations generations;
    private final LogBuilder log;
    private final RestoredHistory history;
    private final ObjectScan scan;
    private final MergedSources merged;
    private final List<String> losses = new ArrayList<>();

    /** A hash of all corrupt ranges so far. */
    private UUID gaps = new UUID(0, 0);

    /** What the scan has returned, while the search for its merged object can still fail. */
    private @Nullable Piece pending;

    /** The log has the offsets below this one. */
    private long nextOffset;

    private long bytes;
    private long pauseMs;

    /** @param log begins before the base's first batch; this closes it */
    public Download(
            LogId id,
            LogDirectory directory,
            LogBuilder log,
            RestorePoint base,
            Generations generations,
            ObjectScan scan,
            MergedSources merged) {
        this.id = id;
        this.directory = directory;
        this.log = log;
        this.base = base;
        this.generations = generations;
        this.scan = scan;
        this.merged = merged;
        this.history = new RestoredHistory(log, base.copy().joined());
        this.nextOffset = base.copy().generation().baseOffset();
    }

    /**
     * Writes the next piece.
     *
     * @param window how many requests may be in flight
     * @throws ObjectStoreException if the store fails; unlike after other failures, the download can continue
     */
    public Progress step(int window) throws IOException {
        Piece piece = next(window);
        boolean endsAtCut = base.copy().endsAtCut();
        if (piece == null || (endsAtCut && nextOffset >= base.endOffset())) {
            return finish();
        } else if (endsAtCut) {
            if (piece.endOffset() <= nextOffset) {
                return Progress.RUNNING;
            }
            // The history would take an overlap for a gap, and commit the transactions that are open there.
            piece = piece.between(nextOffset, base.endOffset());
        }
        if (piece instanceof Piece.Batches batches) {
            bytes += batches.bytes().remaining();
            pauseMs = directory.background().record(batches.bytes().remaining());
        } else if (piece instanceof Piece.Lost lost && lost.cause() == Piece.Cause.CORRUPT) {
            addGap(lost);
        }
        history.add(piece);
        nextOffset = piece.endOffset();
        return Progress.RUNNING;
    }

    private @Nullable Piece next(int window) throws IOException {
        pending = pending == null ? scan.next(window) : pending;
        Piece piece = pending instanceof Piece.Lost lost && lost.cause() == Piece.Cause.MISSING
                ? merged.read(lost).orElseThrow(() -> new IOException(lost.reason()))
                : pending;
        pending = null;
        return piece;
    }

    private void addGap(Piece.Lost lost) {
        gaps = UUID.nameUUIDFromBytes(
                (gaps + " " + lost.baseOffset() + " " + lost.endOffset()).getBytes(StandardCharsets.UTF_8));
        if (losses.size() < RestorePoints.MAX_PROBLEMS) {
            losses.add(lost.describe());
        }
    }

    /** How long the next step must wait for the sake of a busy disk. */
    public long pauseMs() {
        return pauseMs;
    }

    /** How far it has come, for operators. */
    public String describe() {
        return ReplicaCodes.RESTORING + (bytes >> 20) + " MiB of " + (base.bytes() >> 20) + " MiB downloaded";
    }

    private Progress finish() throws IOException {
        if (!generations.agreeOn(gaps, losses)) {
            LOG.warn(
                    "{}: drops its download, which differs from another replica's. It lacks {}",
                    id.directoryName(),
                    losses.isEmpty() ? "nothing" : losses);
            return Progress.NEEDS_LEADER;
        }
        losses.forEach(loss -> LOG.error("{} is restored without {}", id.directoryName(), loss));
        if (base.copy().abortsUnfinished()) {
            history.abortUnfinished();
        }
        history.finish(base.copy().term() + 1);
        directory.logs().create(id, log);
        LOG.info(
                "{}: restored its log up to offset {} from {} bytes of backup",
                id.directoryName(),
                base.endOffset(),
                bytes);
        return Progress.CREATED;
    }

    /** Removes an unfinished log. */
    @Override
    public void close() {
        try {
            log.close();
        } catch (IOException e) {
            LOG.warn("{}: failed to remove an unfinished download; the next start does", id.directoryName(), e);
        }
    }
}
