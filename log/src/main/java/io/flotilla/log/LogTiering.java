package io.flotilla.log;

import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectWriter;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What tiered storage asks of a log: which records to upload next, and which objects retention may take. Use it on the log's loop. */
@NullMarked
public final class LogTiering {
    private final PartitionLog log;
    private final LogStore store;
    private final LogRules rules;

    /** Uploads end at this offset at the latest. */
    private final long ceiling;

    LogTiering(PartitionLog log, LogStore store) {
        this(log, store, Long.MAX_VALUE);
    }

    private LogTiering(PartitionLog log, LogStore store, long ceiling) {
        this.ceiling = ceiling;
        this.log = log;
        this.store = store;
        this.rules = store.rules();
    }

    /**
     * Returns a view whose uploads stop at the first segment that has reached neither lag. A negative lag is never reached.
     *
     * @param lagMs the age of the segment's newest record; a record from the future does not wait
     * @param lagBytes the size of the segments that follow it
     */
    public LogTiering delayedBy(long lagMs, long lagBytes, long nowMs) {
        if (lagMs == 0 || lagBytes == 0) {
            return this;
        }
        List<SegmentInfo> segments = log.segments();
        long following = segments.stream().mapToLong(SegmentInfo::sizeInBytes).sum();
        long uploaded = uploadOffset();
        for (SegmentInfo segment : segments) {
            following -= segment.sizeInBytes();
            boolean old = lagMs > 0 && (segment.newestMs() > nowMs || segment.newestMs() <= nowMs - lagMs);
            if (segment.nextOffset() > uploaded && !old && (lagBytes < 0 || following < lagBytes)) {
                return new LogTiering(log, store, segment.baseOffset());
            }
        }
        return this;
    }

    /** The offset from which {@link #delayedBy} holds records back; {@code Long.MAX_VALUE} if it holds none. */
    public long ceiling() {
        return ceiling;
    }

    /** The first offset that is neither uploaded nor deleted. */
    public long uploadOffset() {
        return Math.max(log.manifest().endOffset(), log.logStartOffset());
    }

    /** Records below this offset may be uploaded: they are committed, in this replica's files, and their transactions are decided. */
    long uploadLimit() {
        return Math.min(
                Math.min(ceiling, log.lastStableOffset()),
                log.offsetAfter(Math.max(log.durableIndex(), log.firstIndex() - 1)));
    }

    /** Whether this replica has records that continue the manifest and may be uploaded. */
    public boolean canUpload() {
        return uploadOffset() >= log.localStartOffset() && uploadOffset() < uploadLimit();
    }

    /** About how many bytes may be uploaded now. */
    public long uploadableBytes() {
        return canUpload() ? bytesFrom(uploadOffset()) - bytesFrom(uploadLimit()) : 0;
    }

    /** Whether uploading now would complete a closed segment, so that local retention can take it. Requires {@link #canUpload}. */
    public boolean completesSegment() {
        int number = segmentOf(uploadOffset());
        return number + 1 < log.state().segments().size() && log.state().endOffsetOf(number) <= uploadLimit();
    }

    /**
     * Plans the next object. Requires {@link #canUpload}.
     *
     * @param term the leader's term
     * @param nonce a random number
     */
    public PlannedUpload nextUpload(Origin origin, int term, long nonce, int maxBytes, long nowMs) {
        return plan(uploadOffset(), uploadLimit(), origin, term, nonce, maxBytes, nowMs);
    }

    /** Whether the segments still have all batches of an object. */
    public boolean holds(RemoteObject object) {
        return object.baseOffset() >= log.offsetAfter(log.firstIndex() - 1);
    }

    /**
     * Plans an object of the manifest again. Requires {@link #holds}. The result differs if compaction has changed the batches, or if
     * another {@code maxBytes} gives other blocks.
     */
    public PlannedUpload repeatUpload(RemoteObject object, int maxBytes) {
        return plan(
                object.baseOffset(),
                object.endOffset(),
                object.origin(),
                object.term(),
                object.nonce(),
                maxBytes < ObjectWriter.FULL_BLOCKS_BYTES ? maxBytes : Integer.MAX_VALUE,
                Long.MAX_VALUE,
                object.uploadedMs());
    }

    PlannedUpload plan(long from, long limit, Origin origin, int term, long nonce, int maxBytes, long nowMs) {
        return plan(from, limit, origin, term, nonce, maxBytes, maxBytes, nowMs);
    }

    /** @param fileBytes the plan takes no further segment once it has this many bytes, Raft's entries included */
    private PlannedUpload plan(
            long from, long limit, Origin origin, int term, long nonce, int maxBytes, long fileBytes, long nowMs) {
        List<Segment> segments = log.state().segments();
        List<FileRange> ranges = new ArrayList<>();
        long end = from;
        long bytes = 0;
        for (int i = segmentOf(from); end < limit && bytes < fileBytes; i++) {
            Segment segment = segments.get(i);
            long start = segment.positionBefore(end);
            boolean closed = segment.index() == null && log.reads().fileEnd(i) == segment.size();
            ranges.add(new FileRange(
                    store.files().directory(),
                    segment.baseOffset(),
                    end == segment.baseOffset() ? 0 : start,
                    segment.size(),
                    closed));
            bytes += segment.size() - positionOf(i, end);
            end = Math.min(limit, log.state().endOffsetOf(i));
        }
        ObjectWriter.Plan plan = new ObjectWriter.Plan(
                origin,
                (int) rules.inObjectName(term),
                rules.inObjectName(nonce),
                nowMs,
                from,
                end,
                maxBytes,
                epochs(from, end),
                log.abortedTransactions(from, end));
        return new PlannedUpload(store.fileSystem(), log.reads().indexes(), ranges, plan);
    }

    /** The terms that have records in a range of offsets. */
    private List<EpochStart> epochs(long from, long to) {
        List<TermStart> starts = log.termStarts();
        List<EpochStart> epochs = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            TermStart start = starts.get(i);
            long end = i + 1 < starts.size() ? starts.get(i + 1).offset() : Long.MAX_VALUE;
            if (Math.max(start.offset(), from) < Math.min(end, to)) {
                epochs.add(new EpochStart(start.term(), start.offset()));
            }
        }
        return epochs;
    }

    /** The objects that hold only deleted records, oldest first. */
    public List<RemoteObject> expiredObjects() {
        return log.manifest().below(rules.deletesObjectsBelow(log.state()));
    }

    /**
     * The whole log in the pieces that retention deletes, oldest first: the objects, then what is only in segments. Each record counts
     * once, although the newest objects repeat local records.
     */
    public List<SegmentInfo> pieces() {
        List<RemoteObject> objects = log.manifest().from(log.logStartOffset());
        if (objects.isEmpty()) {
            return log.segments();
        }
        List<SegmentInfo> pieces = new ArrayList<>();
        for (RemoteObject object : objects) {
            pieces.add(new SegmentInfo(
                    object.baseOffset(), object.endOffset(), object.size() - object.indexBytes(), object.newestMs()));
        }
        long uploaded = log.manifest().endOffset();
        List<SegmentInfo> segments = log.segments();
        for (int i = 0; i < segments.size(); i++) {
            SegmentInfo segment = segments.get(i);
            if (segment.nextOffset() > uploaded) {
                long from = Math.max(segment.baseOffset(), uploaded);
                pieces.add(new SegmentInfo(
                        from, segment.nextOffset(), segment.sizeInBytes() - positionOf(i, from), segment.newestMs()));
            }
        }
        return pieces;
    }

    int segmentOf(long offset) {
        return log.state().segments().holding(log.indexOf(offset));
    }

    private long bytesFrom(long offset) {
        List<Segment> segments = log.state().segments();
        int first = segmentOf(offset);
        long bytes = -positionOf(first, offset);
        for (int i = first; i < segments.size(); i++) {
            bytes += segments.get(i).size();
        }
        return bytes;
    }

    /** About where an offset is in a segment. Only the newest index entries are in memory. */
    private long positionOf(int number, long offset) {
        Segment segment = log.state().segments().get(number);
        long offsets = log.state().endOffsetOf(number) - segment.baseOffset();
        if (offset - segment.baseOffset() >= offsets) {
            return segment.size();
        }
        long position = segment.positionBefore(offset);
        return position != FileRange.UNKNOWN
                ? position
                : (long) ((double) segment.size() * (offset - segment.baseOffset()) / offsets);
    }
}
