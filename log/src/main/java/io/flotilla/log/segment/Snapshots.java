package io.flotilla.log.segment;

import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.TermStarts;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.snapshot.CompactionMarks;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Makes the snapshots that a log can begin with: a new log, a restored one, a copy, or one that is cut back. */
@NullMarked
public final class Snapshots {
    private Snapshots() {}

    /** What is known about a log just created. */
    public static Snapshot empty(byte[] configuration) {
        return new Snapshot(
                0,
                0,
                0,
                List.of(new SegmentState(0, 1, 0, RecordBatch.NO_TIMESTAMP, 0)),
                new RaftEntries(),
                new TermStarts(),
                List.of(new Configuration(0, configuration)),
                new ProducerState(),
                CompactionMarks.NONE,
                Manifest.EMPTY,
                new MirrorHistory());
    }

    /**
     * The state in which a restored log begins: all its records are in the object store.
     *
     * @param manifest gives the index, the term and the end offset. The index equals that offset, because no Raft entry precedes it.
     */
    public static Snapshot restored(byte[] configuration, long logStartOffset, Manifest manifest) {
        return startingAt(
                configuration, logStartOffset, manifest.endOffset(), manifest.endOffset(), manifest.term(), manifest);
    }

    /** The state before the first batch of a log that is restored from a copy. */
    public static Snapshot restored(byte[] configuration, Generation copy) {
        long base = copy.baseOffset();
        return startingAt(configuration, copy.startOffset(), base, base, base == 0 ? 0 : 1, Manifest.EMPTY);
    }

    /** The state of a log that knows no producers, and whose first segment begins at offset {@code end}, after {@code index}. */
    public static Snapshot startingAt(
            byte[] configuration, long logStartOffset, long end, long index, int term, Manifest manifest) {
        TermStarts terms = new TermStarts();
        terms.append(term, index, end);
        return new Snapshot(
                index,
                term,
                logStartOffset,
                List.of(new SegmentState(end, index + 1, 0, RecordBatch.NO_TIMESTAMP, end)),
                RaftEntries.after(index - end),
                terms,
                List.of(new Configuration(0, configuration)),
                new ProducerState(),
                CompactionMarks.NONE,
                manifest,
                new MirrorHistory());
    }

    /**
     * The state before the first index: what a follower must have before the entries that are here. Producers that wrote
     * before it keep what was remembered of them; the others come with the entries.
     */
    public static Snapshot base(LogState state) {
        return before(state, 0, state.manifest().committed());
    }

    /** The state as of the last index before a segment. Batches of producers that came later are still in it: encode it to leave them out. */
    public static Snapshot before(LogState state, int segment, Manifest itsManifest) {
        Segments segments = state.segments();
        long index = segments.get(segment).baseIndex() - 1;
        long offset = segments.get(segment).baseOffset();
        ByteBuf copy = Unpooled.buffer();
        state.raftEntries().writeTo(copy);
        state.termStarts().writeTo(copy);
        RaftEntries raftEntriesBefore = RaftEntries.readFrom(copy);
        TermStarts termStartsBefore = TermStarts.readFrom(copy);
        raftEntriesBefore.truncateFrom(index + 1);
        termStartsBefore.truncateFrom(index + 1);
        List<SegmentState> segmentsBefore = new ArrayList<>();
        segments.subList(0, segment).forEach(closed -> segmentsBefore.add(closed.state()));
        segmentsBefore.add(new SegmentState(offset, index + 1, 0, RecordBatch.NO_TIMESTAMP, offset));
        return new Snapshot(
                index,
                state.termStarts().termAt(index),
                state.logStartOffset(),
                segmentsBefore,
                raftEntriesBefore,
                termStartsBefore,
                state.configurations().stream()
                        .filter(configuration -> configuration.index() <= index)
                        .toList(),
                state.producers(),
                CompactionMarks.NONE,
                itsManifest,
                state.mirror().upTo(index));
    }
}
