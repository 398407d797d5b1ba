package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the manifest for a log that a forced recovery cuts. If the log has all its entries, a new replica copies them without a snapshot,
 * so the manifest must be exactly what they yield. Otherwise new replicas get this log's manifest with its snapshot. Blocking; used once.
 */
@NullMarked
final class ManifestReplay {
    private final Places places;
    private Manifest manifest = Manifest.EMPTY;

    private ManifestReplay(LogState state) {
        this.places = new Places(1, 0, state.termStarts().list());
    }

    /**
     * Returns the manifest before a segment.
     *
     * @throws DamagedLogException if an earlier segment is corrupt
     */
    static Manifest before(FileSystem files, Path directory, LogState state, int segment) throws IOException {
        Manifest newest = state.manifest().committed();
        if (state.firstIndex() > 1
                || newest.index() < state.segments().get(segment).baseIndex()) {
            return newest;
        }
        ManifestReplay replay = new ManifestReplay(state);
        for (Segment earlier : state.segments().subList(0, segment)) {
            Path path = SegmentFiles.log(directory, earlier.baseOffset());
            try (FileHandle file = files.open(path, FileSystem.Access.READ)) {
                BatchFileScan scan = new BatchFileScan(file, 0, earlier.size());
                String problem = scan.run(replay::take);
                if (problem != null) {
                    throw new DamagedLogException(new Damage(path, scan.position(), problem));
                }
            }
        }
        return replay.manifest;
    }

    private @Nullable String take(RecordBatch batch) {
        String misplaced = places.problemOf(batch);
        if (misplaced != null) {
            return misplaced;
        }
        RaftEntryBatch entry = batch.isRaftEntry() ? RaftEntryBatch.parse(batch) : null;
        if (entry != null && entry.type() == RaftEntryBatch.Type.MANIFEST) {
            manifest =
                    manifest.apply(places.index(), batch.partitionLeaderEpoch(), ManifestCodec.decode(entry.value()));
        }
        places.pass(batch);
        return null;
    }
}
