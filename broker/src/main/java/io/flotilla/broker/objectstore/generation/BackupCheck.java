package io.flotilla.broker.objectstore.generation;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The result of reading the next part of a partition's backup, as a restore would.
 *
 * @param nextOffset where the next part starts
 * @param endOffset where a restore would end
 * @param bytes of the batches that passed
 */
public record BackupCheck(long nextOffset, long endOffset, long bytes, List<String> problems) {
    /** How many requests a check has in flight. */
    public static final int WINDOW = 2;

    private static final long MIN_PART_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Each part reads the whole list of objects first, and then checks records for this many times as long. */
    private static final int CHECK_TIME_PER_LIST_TIME = 4;

    private static final int MAX_LOSSES = 1_000;

    /** A piece that the scan could not read, and the offset and the bytes that the check had reached before it. */
    private record Loss(Piece.Lost piece, long offset, long bytes) {}

    /** Checks from an offset until the end, or for a few seconds. Blocks. */
    public static BackupCheck run(ObjectStore store, Origin origin, long offset, Executor threads, LongSupplier nanos)
            throws IOException {
        long start = nanos.getAsLong();
        RestorePoints points = new RestorePoints(store);
        RestorePoint point = points.expected(origin);
        long listed = nanos.getAsLong();
        long partNanos = Math.max(MIN_PART_NANOS, CHECK_TIME_PER_LIST_TIME * (listed - start));
        List<Loss> losses = new ArrayList<>();
        long next = Math.max(offset, point.startOffset());
        long bytes = 0;
        ObjectScan scan = point.scan(store, next, threads).skippingArchived();
        Piece piece = scan.next(WINDOW);
        while (piece != null) {
            if (piece instanceof Piece.Batches batches) {
                next = batches.endOffset();
                bytes += batches.bytes().remaining();
            } else if (piece instanceof Piece.Lost lost) {
                losses.add(new Loss(lost, next, bytes));
                next = lost.endOffset();
            }
            piece = losses.size() == MAX_LOSSES || nanos.getAsLong() - listed >= partNanos ? null : scan.next(WINDOW);
        }
        List<String> problems = new ArrayList<>(point.problems());
        List<RemoteObject> current =
                losses.isEmpty() ? List.of() : points.saved(origin).objects();
        for (Loss loss : losses) {
            if (!holder(point.objects(), loss.piece()).equals(holder(current, loss.piece()))) {
                // The leader has replaced the object meanwhile, so the next part starts here.
                return new BackupCheck(loss.offset(), point.endOffset(), loss.bytes(), problems);
            }
            problems.add(loss.piece().describe());
        }
        return new BackupCheck(next, point.endOffset(), bytes, problems);
    }

    /** The first object that ends after the piece begins. */
    private static Optional<RemoteObject> holder(List<RemoteObject> objects, Piece.Lost lost) {
        int low = 0;
        int high = objects.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (objects.get(middle).endOffset() <= lost.baseOffset()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < objects.size() ? Optional.of(objects.get(low)) : Optional.empty();
    }
}
