package io.flotilla.broker.objectstore.generation;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.AbortingCopy;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.EmptyObject;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that committed beyond the end of a partition's saved log. The store may lack some of their batches, so a restore aborts
 * them. Used once; blocks.
 */
public final class UnfinishedTransactions {
    /** The default of {@code transaction.max.timeout.ms}, and time for an upload. */
    private static final long MAX_TRANSACTION_MS = TimeUnit.MINUTES.toMillis(17);

    /** Without a stable offset, a partition counts as free of transactions if this much of its end has none. */
    private static final long PROBE_BYTES = ObjectScan.REQUEST_BYTES;

    private final ObjectStore store;
    private final RestorePoint base;
    private @Nullable List<AbortedTransaction> found;
    private boolean sawTransactions;

    public UnfinishedTransactions(ObjectStore store, RestorePoint base) {
        this.store = store;
        this.base = base;
    }

    /** Reads the end of the saved log to tell. */
    public boolean exist() throws ObjectStoreException {
        return !find().isEmpty();
    }

    /**
     * Returns the base in which they are aborted. The replicas that download a copy add the markers themselves. Tiered objects carry their
     * aborts and never change, so the new partition gets its own copies of those that hold such batches, or reach beyond its end.
     */
    public RestorePoint abort(Origin target) throws IOException {
        if (base.isCopy()) {
            return new RestorePoint(
                    base.tiered(), base.copy().abortingUnfinished(), base.missingObjects(), base.problems());
        }
        long first =
                find().stream().mapToLong(AbortedTransaction::firstOffset).min().orElse(Long.MAX_VALUE);
        List<RemoteObject> objects = new ArrayList<>();
        List<String> problems = new ArrayList<>(base.problems());
        for (RemoteObject object : base.tiered().manifest().objects()) {
            objects.add(
                    object.endOffset() > Math.min(first, base.endOffset())
                            ? abortIn(object, target, problems)
                            : object);
        }
        return new RestorePoint(base.tiered().withObjects(objects), base.copy(), base.missingObjects(), problems);
    }

    /** An object that is missing or has no valid index shows no records anyway. */
    private RemoteObject abortIn(RemoteObject object, Origin target, List<String> problems) throws IOException {
        long end = Math.min(object.endOffset(), base.endOffset());
        try {
            return AbortingCopy.put(store, object, end, target, find());
        } catch (CorruptObjectException e) {
            problems.add(String.valueOf(e.getMessage()));
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
                throw e;
            }
        }
        int epoch = base.tiered().manifest().epochAt(object.baseOffset());
        return end == object.endOffset()
                ? object
                : EmptyObject.put(store, target, object.baseOffset(), end, epoch, object.uploadedMs());
    }

    /** Returns where the part of the log begins that must have no transactions for the partition to count as free of them. */
    public long startOfProbe() {
        return startOfTail(PROBE_BYTES);
    }

    private List<AbortedTransaction> find() throws ObjectStoreException {
        if (found == null) {
            long stable = base.tiered().stableOffset();
            found = stable == SavedPartition.UNKNOWN ? search() : scan(stable);
        }
        return found;
    }

    private List<AbortedTransaction> search() throws ObjectStoreException {
        long probe = startOfProbe();
        List<AbortedTransaction> near = scan(probe);
        long start = startOfTail(Long.MAX_VALUE);
        return sawTransactions && start < probe ? scan(start) : near;
    }

    /** Returns where the last objects begin that one transaction can span, up to about a size. None spans an earlier restore. */
    private long startOfTail(long bytes) {
        List<RemoteObject> objects = base.objects();
        long start = base.endOffset();
        long left = bytes;
        for (int i = objects.size() - 1; i >= 0 && left > 0; i--) {
            RemoteObject object = objects.get(i);
            RemoteObject last = objects.getLast();
            if (!object.origin().equals(last.origin())
                    || last.uploadedMs() - object.uploadedMs() > MAX_TRANSACTION_MS) {
                break;
            }
            start = object.baseOffset();
            left -= object.size();
        }
        return start;
    }

    private List<AbortedTransaction> scan(long fromOffset) throws ObjectStoreException {
        Map<Long, AbortedTransaction> open = new TreeMap<>();
        ObjectScan scan = base.scan(store, Math.max(fromOffset, base.startOffset()), Runnable::run);
        for (Piece piece = scan.next(1); piece != null; piece = scan.next(1)) {
            if (piece instanceof Piece.Batches batches) {
                BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(batches.bytes()));
                while (cursor.next() == BatchCursor.Step.BATCH && cursor.batch().baseOffset() < base.endOffset()) {
                    follow(cursor.batch(), batches, open);
                }
            }
        }
        return List.copyOf(open.values());
    }

    private void follow(RecordBatch batch, Piece.Batches piece, Map<Long, AbortedTransaction> open) {
        long producer = batch.producerId();
        sawTransactions |= batch.isTransactional();
        if (TransactionMarker.is(batch)) {
            open.remove(producer);
        } else if (batch.isTransactional() && piece.abortOffset(batch).isEmpty()) {
            open.putIfAbsent(producer, new AbortedTransaction(producer, batch.baseOffset(), base.endOffset()));
        }
    }
}
