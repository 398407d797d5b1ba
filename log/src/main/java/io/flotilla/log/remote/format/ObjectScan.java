package io.flotilla.log.remote.format;

import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of offsets from a list of objects, in order, with several requests in flight. It reports what is missing or corrupt,
 * and continues after it. Blocks; one thread at a time.
 */
public final class ObjectScan {
    /** One request reads about this many bytes. A store that keeps objects in chunks may load a whole one for any smaller range. */
    public static final int REQUEST_BYTES = 8 << 20;

    private interface Request<T> {
        T send() throws ObjectStoreException;
    }

    /** A request that was sent ahead of its turn. */
    private static final class Ahead<T> {
        private final Request<T> request;
        private final FutureTask<T> task;

        Ahead(Request<T> request, Executor threads) {
            this.request = request;
            this.task = new FutureTask<>(request::send);
            threads.execute(task);
        }

        /** Sends the request here if no thread has taken it yet, or if it has failed. */
        T result() throws ObjectStoreException {
            task.run();
            try {
                return task.get();
            } catch (ExecutionException e) {
                return request.send();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "interrupted", e);
            }
        }
    }

    private final ObjectReader reader;
    private final long fromOffset;
    private final long toOffset;
    private final Executor threads;

    // The stages, from first to last. An element leaves its stage only after its request has succeeded.
    private final Iterator<RemoteObject> objects;
    private final Deque<Ahead<List<Request<List<Piece>>>>> indexes = new ArrayDeque<>();
    private final Deque<Request<List<Piece>>> planned = new ArrayDeque<>();
    private final Deque<Ahead<List<Piece>>> sent = new ArrayDeque<>();
    private final Deque<Piece> ready = new ArrayDeque<>();
    /** The stages after {@link #objects} cover the offsets below this one. */
    private long listedOffset;

    private boolean skipsArchived;

    /**
     * @param fromOffset the scan begins with the block that holds it
     * @param threads send requests ahead; the scan never waits for one to become free
     */
    public ObjectScan(
            ObjectReader reader, List<RemoteObject> objects, long fromOffset, long toOffset, Executor threads) {
        this.reader = reader;
        this.objects = objects.stream()
                .filter(object -> object.endOffset() > fromOffset)
                .iterator();
        this.fromOffset = fromOffset;
        this.toOffset = toOffset;
        this.threads = threads;
        this.listedOffset = fromOffset;
    }

    /** Makes the scan report archived objects as lost, instead of failing. Call it before the first piece. */
    public ObjectScan skippingArchived() {
        skipsArchived = true;
        return this;
    }

    /**
     * Returns the next piece, or null at the end.
     *
     * @param window how many requests for batches may be in flight; at least one
     * @throws ObjectStoreException if the store fails. The next call continues at the same offset.
     */
    public @Nullable Piece next(int window) throws ObjectStoreException {
        if (ready.isEmpty()) {
            while (sent.size() < window && (!planned.isEmpty() || planNextObject(window))) {
                sent.add(new Ahead<>(planned.remove(), threads));
            }
            if (!sent.isEmpty()) {
                ready.addAll(sent.element().result());
                sent.remove();
            }
        }
        return ready.poll();
    }

    private boolean planNextObject(int window) throws ObjectStoreException {
        while (indexes.size() < window && objects.hasNext()) {
            RemoteObject object = objects.next();
            skipTo(object.baseOffset());
            indexes.add(new Ahead<>(() -> plan(object, true), threads));
            listedOffset = object.endOffset();
        }
        if (!objects.hasNext()) {
            skipTo(toOffset);
        }
        if (!indexes.isEmpty()) {
            planned.addAll(indexes.element().result());
            indexes.remove();
        }
        return !planned.isEmpty();
    }

    private void skipTo(long offset) {
        if (offset > listedOffset) {
            Piece gap = new Piece.Lost(listedOffset, offset, Piece.Cause.UNLISTED, "no object holds them");
            indexes.add(new Ahead<>(() -> only(gap), Runnable::run));
            listedOffset = offset;
        }
    }

    /** Reads an object's index. Bytes can also be corrupted on their way, so only a second failure counts. */
    private List<Request<List<Piece>>> plan(RemoteObject object, boolean isFirstTry) throws ObjectStoreException {
        try {
            return split(object, reader.index(object));
        } catch (CorruptObjectException e) {
            return isFirstTry ? plan(object, false) : only(lost(object, object.baseOffset(), object.endOffset(), e));
        } catch (ObjectStoreException e) {
            return only(lost(object, object.baseOffset(), object.endOffset(), e));
        }
    }

    private List<Request<List<Piece>>> split(RemoteObject object, ObjectIndex index) {
        List<Request<List<Piece>>> requests = new ArrayList<>();
        List<Block> blocks = index.blocks();
        int first = index.blockAt(fromOffset);
        for (int end = first + 1; end <= blocks.size(); end++) {
            if (end == blocks.size()
                    || blocks.get(end).endPosition() - blocks.get(first).position() > REQUEST_BYTES) {
                List<Block> range = blocks.subList(first, end);
                requests.add(() -> read(object, index, range, true));
                first = end;
            }
        }
        return requests;
    }

    /** After a checksum fails, it reads each block again by itself. */
    private List<Piece> read(RemoteObject object, ObjectIndex index, List<Block> blocks, boolean isFirstTry)
            throws ObjectStoreException {
        long from = blocks.get(0).baseOffset();
        long to = blocks.getLast().endOffset();
        try {
            return List.of(new Piece.Batches(to, reader.blocks(object, blocks), index.abortedBetween(from, to)));
        } catch (IOException e) {
            if (!isFirstTry || e instanceof ObjectStoreException) {
                return List.of(lost(object, from, to, e));
            }
        }
        List<Piece> pieces = new ArrayList<>();
        for (Block block : blocks) {
            pieces.addAll(read(object, index, List.of(block), false));
        }
        return pieces;
    }

    /** Rethrows a failure that says nothing about the object. */
    private Piece lost(RemoteObject object, long from, long to, IOException failure) throws ObjectStoreException {
        if (!(failure instanceof ObjectStoreException ofStore)) {
            return new Piece.Lost(from, to, Piece.Cause.CORRUPT, String.valueOf(failure.getMessage()));
        } else if (skipsArchived && ofStore.kind() == ObjectStoreException.Kind.ARCHIVED) {
            return new Piece.Lost(from, to, Piece.Cause.ARCHIVED, "Object " + reader.key(object) + " is archived");
        } else if (ofStore.kind() != ObjectStoreException.Kind.NOT_FOUND) {
            throw ofStore;
        }
        return Piece.Lost.missing(from, to, reader.key(object));
    }

    private static List<Request<List<Piece>>> only(Piece piece) {
        return List.of(() -> List.of(piece));
    }
}
