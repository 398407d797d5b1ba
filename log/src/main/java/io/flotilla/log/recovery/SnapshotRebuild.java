package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.inspect.LogEnd;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the snapshot of a sole replica whose oldest segment no snapshot lists, from the segments alone.
 *
 * <p>Only a snapshot knows how many Raft entries preceded that segment. So the entries get new indexes, above all old ones, and a former
 * replica's log cannot seem to match. Offsets and terms stay. Blocking.
 */
@NullMarked
public final class SnapshotRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRebuild.class);
    /** More Raft entries than any log has had. */
    private static final long INDEX_GAP = 1L << 32;

    private final FileSystem files;
    private final LogFiles logFiles;
    private final Path directory;
    private final LogConfig config;
    private final long nowMs;
    private final AbortRecovery aborts;
    private final IndexRecovery indexes;

    /** The log must be closed and must not be tiered, because its segments do not list its objects. */
    public SnapshotRebuild(FileSystem files, LogFiles logFiles, LogConfig config, long nowMs) {
        this.files = new PatchedFiles(files);
        this.logFiles = logFiles;
        this.directory = logFiles.directory();
        this.config = config;
        this.nowMs = nowMs;
        this.aborts = new AbortRecovery(this.files, directory);
        this.indexes = new IndexRecovery(this.files, directory, config.indexIntervalBytes());
    }

    /**
     * Writes a snapshot up to the first bad batch or the last segment, and leaves the rest to {@link Recovery}.
     *
     * @param configuration the group of this replica alone
     * @param commitMark the vote journal's
     * @param currentTerm the vote journal's
     * @return false if the log needs no new snapshot
     */
    public boolean run(byte[] configuration, long commitMark, int currentTerm) throws IOException {
        List<Long> present = files.exists(directory) ? logFiles.segments() : List.of();
        if (present.isEmpty()) {
            return false;
        }
        long base = present.get(0);
        if (UnopenedLog.newestSnapshot(files, directory).segments().stream()
                .anyMatch(listed -> listed.baseOffset() >= base)) {
            return false;
        }
        long index =
                logFiles.snapshots().stream().reduce(Math.max(commitMark, LogEnd.offset(files, directory)), Math::max)
                        + INDEX_GAP;
        int term = Math.max(1, firstTerm(base, currentTerm));
        LogState state = new LogState(Snapshots.startingAt(configuration, base, base, index, term, Manifest.EMPTY));
        long last = present.getLast();
        while (state.active().baseOffset() < last && replayActive(state) && present.contains(state.endOffset())) {
            indexes.seal(state.active());
            state.roll();
            state.dropIndexes(state.lastIndex());
            state.producers().expire(nowMs, Long.MAX_VALUE, config.maxProducerIds(), state.lastIndex());
        }
        logFiles.set(LogFlag.TRIMMED, true);
        logFiles.writeSnapshot(state.lastIndex(), state.snapshot().encode());
        LOG.error(
                "{}: no intact snapshot lists the oldest segment, so the broker rebuilt one. Any records below offset {} are lost",
                directory.getFileName(),
                base);
        return true;
    }

    private int firstTerm(long base, int termIfEmpty) throws IOException {
        try (FileHandle file = files.open(SegmentFiles.log(directory, base), FileSystem.Access.READ)) {
            BatchHeaders headers = new BatchHeaders(file, 0, file.size());
            return headers.next() ? headers.batch().partitionLeaderEpoch() : termIfEmpty;
        }
    }

    /** Returns whether the segment has records and is intact. A sole replica has committed all of a closed segment. */
    private boolean replayActive(LogState state) throws IOException {
        long base = state.active().baseOffset();
        try (FileHandle file = files.open(SegmentFiles.log(directory, base), FileSystem.Access.WRITE)) {
            TailScan scan = new TailScan(file, state, config, nowMs, Long.MAX_VALUE, LastStop.CLEAN, aborts, indexes);
            return scan.run() == null && state.endOffset() > base;
        }
    }
}
