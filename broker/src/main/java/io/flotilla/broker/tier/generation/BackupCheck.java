package io.flotilla.broker.tier.generation;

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
import java.util.function.BooleanSupplier;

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

    /** Checks from an offset until the end, the first problem, or until the time is up. Blocks. */
    public static BackupCheck run(
            ObjectStore store, Origin origin, long offset, Executor threads, BooleanSupplier timeIsUp)
            throws IOException {
        RestorePoints points = new RestorePoints(store);
        RestorePoint point = points.expected(origin);
        List<String> problems = new ArrayList<>(point.problems());
        long next = Math.max(offset, point.startOffset());
        long bytes = 0;
        ObjectScan scan = point.scan(store, next, threads);
        Piece piece = scan.next(WINDOW);
        while (piece instanceof Piece.Batches batches) {
            next = batches.endOffset();
            bytes += batches.bytes().remaining();
            piece = timeIsUp.getAsBoolean() ? null : scan.next(WINDOW);
        }
        // If the leader has replaced the object meanwhile, the next part starts at the same offset.
        if (piece instanceof Piece.Lost lost && holder(point, lost).equals(holder(points.saved(origin), lost))) {
            problems.add(lost.describe());
            next = lost.endOffset();
        }
        return new BackupCheck(next, point.endOffset(), bytes, problems);
    }

    private static Optional<RemoteObject> holder(RestorePoint point, Piece.Lost lost) {
        return point.objects().stream()
                .filter(object -> object.endOffset() > lost.baseOffset())
                .findFirst();
    }
}
