package io.flotilla.bench.cluster;

import static io.flotilla.bench.cluster.BareLog.PIECE_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/**
 * What Flotilla's promise costs the operating system: a request is answered when as many bytes are synced at the leader and at one
 * follower behind a socket. Requests that arrive meanwhile share the next sync, and the other follower gets whole pieces only. It has no
 * partitions, no consensus and no checks. Thread-safe.
 */
final class DurableReplicas {
    private record Request(int bytes, Runnable answer) {}

    private final BareLog log;
    private final BareFollower awaited;
    private final BareFollower late;
    private final ByteBuffer piece = BareLog.newPiece();
    /** No more than producers have on their way, for they wait for the answers. */
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private final Semaphore queued = new Semaphore(0);

    /** What the late follower lacks. */
    private long lateBytes;

    private DurableReplicas(Path directory) throws IOException {
        log = new BareLog(directory.resolve("leader"));
        awaited = new BareFollower(directory.resolve("follower-1"));
        late = new BareFollower(directory.resolve("follower-2"));
    }

    static DurableReplicas start(Path directory) throws IOException {
        DurableReplicas replicas = new DurableReplicas(directory);
        Blocking.inBackground(replicas::lead);
        return replicas;
    }

    /** Takes a request with so many bytes to store. Answers run in the order of their requests, on another thread. */
    void take(int bytes, Runnable answer) {
        requests.add(new Request(bytes, answer));
        queued.release();
    }

    private void lead() throws IOException {
        List<Runnable> answers = new ArrayList<>();
        while (true) {
            queued.acquireUninterruptibly();
            long bytes = 0;
            for (int count = 1 + queued.drainPermits(); count > 0; count--) {
                Request request = requests.remove();
                bytes += request.bytes();
                answers.add(request.answer());
            }
            commit(bytes);
            answers.forEach(Runnable::run);
            answers.clear();
            for (lateBytes += bytes; lateBytes >= PIECE_BYTES; lateBytes -= PIECE_BYTES) {
                late.send(piece.clear());
            }
        }
    }

    private void commit(long bytes) throws IOException {
        for (long left = bytes; left > 0; left -= PIECE_BYTES) {
            piece.clear().limit((int) Math.min(left, PIECE_BYTES));
            awaited.send(piece);
            log.append(piece);
        }
        awaited.awaitDurable();
    }
}
