package io.flotilla.broker.objectstore.generation;

import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.log.remote.MergeRule;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the batches of a restore's missing objects in the merged objects that replaced them. A cluster that still runs knows nothing of
 * another cluster's restore, and deletes replaced objects after a sweep interval. Blocks; one thread at a time.
 */
public final class MergedSources {
    private final ObjectStore store;
    private final RestorePoint point;

    /** The merged object that held the last missing one. It probably holds the next one too. */
    private ObjectReader.@Nullable Whole last;

    /** Consecutive batches, and the largest of their timestamps. */
    private record Slice(ByteBuffer bytes, long maxTimestamp) {}

    public MergedSources(ObjectStore store, RestorePoint point) {
        this.store = store;
        this.point = point;
    }

    /** Whether a merged object has the batches of one of the point's objects. */
    public boolean holds(RemoteObject missing) throws ObjectStoreException {
        return find(missing) != null;
    }

    /** Reads what a scan of the point has missed. */
    Optional<Piece> read(Piece.Lost lost) throws ObjectStoreException {
        ObjectReader.Whole merged = find(
                RemoteObject.endingAfter(point.objects(), lost.baseOffset()).get(0));
        return merged == null
                ? Optional.empty()
                : slice(merged, lost.baseOffset(), lost.endOffset())
                        .map(slice -> new Piece.Batches(
                                lost.endOffset(),
                                slice.bytes(),
                                merged.index().abortedBetween(lost.baseOffset(), lost.endOffset())));
    }

    private ObjectReader.@Nullable Whole find(RemoteObject missing) throws ObjectStoreException {
        if (last != null && matches(last, missing)) {
            return last;
        }
        String prefix = point.prefix(missing.origin(), missing.name());
        for (ObjectStore.Listed listed : new Folders(store).listAll(prefix)) {
            ObjectName name =
                    ObjectName.parse(listed.key().substring(prefix.length())).orElse(null);
            if (name != null
                    && name.isMerged()
                    && name.covers(missing.name())
                    && listed.size() <= MergeRule.MAX_BYTES) {
                last = new ObjectReader(store, origin -> prefix).whole(missing.origin(), name, listed.size());
                if (last != null && matches(last, missing)) {
                    return last;
                }
            }
        }
        return null;
    }

    /** A later generation or another history can have other records at the same offsets. */
    private static boolean matches(ObjectReader.Whole merged, RemoteObject missing) {
        return slice(merged, missing.baseOffset(), missing.endOffset())
                .filter(slice -> slice.bytes().remaining() == missing.dataBytes()
                        && slice.maxTimestamp() == missing.maxTimestamp())
                .isPresent();
    }

    /** Empty unless batches start and end at these offsets. */
    private static Optional<Slice> slice(ObjectReader.Whole merged, long fromOffset, long toOffset) {
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(merged.batches()));
        int start = -1;
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        while (cursor.next() == BatchCursor.Step.BATCH && cursor.batch().nextOffset() <= toOffset) {
            RecordBatch batch = cursor.batch();
            start = batch.baseOffset() == fromOffset ? batch.position() : start;
            if (start >= 0) {
                maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
                if (batch.nextOffset() == toOffset) {
                    int length = batch.position() + batch.sizeInBytes() - start;
                    return Optional.of(new Slice(merged.batches().slice(start, length), maxTimestamp));
                }
            }
        }
        return Optional.empty();
    }
}
