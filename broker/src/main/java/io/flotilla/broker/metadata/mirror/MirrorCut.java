package io.flotilla.broker.metadata.mirror;

import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One mirror's part of a cut of its source. The mirror's replicas hold nothing below the marks' stable offsets, which never fall. All
 * reached cuts of a link's mirrors are parts of the same cut. Immutable.
 *
 * @param takenMs when the link asked for the oldest cut with this part, in milliseconds since the epoch
 * @param reached whether all mirrors of the link have the cut's records, so that a failover can end there
 * @param marks by partition; not empty
 * @param offsets those of the consumer groups in this topic, under the mirror's id; none unless the cut is reached
 */
@NullMarked
public record MirrorCut(long takenMs, boolean reached, List<Mark> marks, PackedOffsets offsets) {
    /** Where a partition of the source stood: its log start, last stable offset and high watermark. */
    public record Mark(long startOffset, long stableOffset, long endOffset) {
        /** A partition that is newer than the cut. */
        public static final Mark EMPTY = new Mark(0, 0, 0);
    }

    public MirrorCut {
        marks = List.copyOf(marks);
    }

    /** The part of a topic that is newer than the link's reached cut. */
    public static MirrorCut ofNewTopic(long takenMs, int partitions) {
        return new MirrorCut(takenMs, true, Collections.nCopies(partitions, Mark.EMPTY), PackedOffsets.NONE);
    }

    /** A cut that only releases records. */
    public static MirrorCut unreached(long takenMs, List<Mark> marks) {
        return new MirrorCut(takenMs, false, marks, PackedOffsets.NONE);
    }

    static @Nullable MirrorCut of(ClusterMirrorTopicRecord record) {
        List<Mark> marks = record.cutMarks().stream()
                .map(mark -> new Mark(mark.startOffset(), mark.stableOffset(), mark.endOffset()))
                .toList();
        byte[] offsets = record.cutOffsets();
        return marks.isEmpty()
                ? null
                : new MirrorCut(
                        record.cutMs(),
                        record.cutReached(),
                        marks,
                        offsets == null ? PackedOffsets.NONE : new PackedOffsets(offsets));
    }

    void addTo(ClusterMirrorTopicRecord.Builder record) {
        record.cutMs(takenMs)
                .cutReached(reached)
                .cutMarks(marks.stream()
                        .map(mark -> new ClusterMirrorTopicRecord.CutMark(
                                mark.startOffset(), mark.stableOffset(), mark.endOffset()))
                        .toList())
                .cutOffsets(offsets.bytes());
    }

    public Mark mark(int partition) {
        return partition < marks.size() ? marks.get(partition) : Mark.EMPTY;
    }

    /** Whether the other differs at most in its time. */
    public boolean isLike(@Nullable MirrorCut other) {
        return other != null && reached == other.reached && marks.equals(other.marks) && offsets.equals(other.offsets);
    }

    /** About its size in the metadata log. */
    public int bytes() {
        return marks.size() * 3 * Long.BYTES + offsets.bytes().length;
    }
}
