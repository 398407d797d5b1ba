package io.flotilla.bench.cluster;

import static io.flotilla.bench.cluster.BareLog.PIECE_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/**
 * What three durable replicas cost the operating system, and nothing else: as many bytes as a broker has received go through two
 * sockets and into three files, which are synced. It is easier than what a real broker has to do: the pieces are large, their bytes are
 * always the same ones, nothing is checked, and no acknowledgement waits for them unless the disk falls behind.
 */
final class BareReplicas implements StandInReplicas {
    private static final int MOST_PIECES_BEHIND = 8;

    private final BareLog log;
    private final BareFollower first;
    private final BareFollower second;
    private final Semaphore pieces = new Semaphore(0);
    private final Semaphore room = new Semaphore(MOST_PIECES_BEHIND);

    /** Received, and too few for a piece. */
    private long restBytes;

    private BareReplicas(Path directory) throws IOException {
        log = new BareLog(directory.resolve("leader"));
        first = new BareFollower(directory.resolve("follower-1"));
        second = new BareFollower(directory.resolve("follower-2"));
    }

    static BareReplicas start(Path directory) throws IOException {
        BareReplicas replicas = new BareReplicas(directory);
        Blocking.inBackground(replicas::lead);
        return replicas;
    }

    /** Answers at once, and then blocks while the replicas are far behind. */
    @Override
    public void take(int bytes, Runnable answer) {
        answer.run();
        add(bytes);
    }

    private synchronized void add(int bytes) {
        for (restBytes += bytes; restBytes >= PIECE_BYTES; restBytes -= PIECE_BYTES) {
            room.acquireUninterruptibly();
            pieces.release();
        }
    }

    private void lead() throws IOException {
        ByteBuffer piece = BareLog.newPiece();
        while (true) {
            pieces.acquireUninterruptibly();
            first.send(piece);
            second.send(piece);
            log.append(piece);
            room.release();
        }
    }
}
