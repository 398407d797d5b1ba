package io.flotilla.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;

/**
 * What three durable replicas cost the operating system, and nothing else: as many bytes as a broker has received go through two
 * sockets and into three files, which are synced. It is easier than what a real broker has to do: the pieces are large, their bytes are
 * always the same ones, nothing is checked, and no acknowledgement waits for them unless the disk falls behind. Thread-safe.
 */
final class BareReplicas {
    /** More than a producer with batches of 64 KB has on its way to a broker, and so than that could sync at a time. */
    static final int PIECE_BYTES = 1 << 20;

    private static final int MOST_PIECES_BEHIND = 8;

    private final Semaphore pieces = new Semaphore(0);
    private final Semaphore room = new Semaphore(MOST_PIECES_BEHIND);

    /** Received, and too few for a piece. */
    private long restBytes;

    private BareReplicas() {}

    /** Starts a leader and two followers, each with a file in this directory; they run until the program ends. */
    static BareReplicas start(Path directory) throws IOException {
        Files.createDirectories(directory);
        BareReplicas replicas = new BareReplicas();
        List<SocketChannel> followers =
                List.of(startFollower(directory.resolve("follower-1")), startFollower(directory.resolve("follower-2")));
        FileChannel file = create(directory.resolve("leader"));
        Blocking.inBackground(() -> replicas.lead(followers, file));
        return replicas;
    }

    /** Has so many bytes more replicated. Blocks while the replicas are far behind. */
    synchronized void received(int bytes) {
        for (restBytes += bytes; restBytes >= PIECE_BYTES; restBytes -= PIECE_BYTES) {
            room.acquireUninterruptibly();
            pieces.release();
        }
    }

    private void lead(List<SocketChannel> followers, FileChannel file) throws IOException {
        // Not zeros, which some disks do not store.
        byte[] bytes = new byte[PIECE_BYTES];
        new Random(0).nextBytes(bytes);
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES).put(bytes);
        while (true) {
            pieces.acquireUninterruptibly();
            for (SocketChannel follower : followers) {
                write(piece, follower);
            }
            store(piece, file);
            room.release();
        }
    }

    /** Returns the connection to it. */
    private static SocketChannel startFollower(Path path) throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            SocketChannel follower = SocketChannel.open(server.getLocalAddress());
            SocketChannel leader = server.accept();
            FileChannel file = create(path);
            Blocking.inBackground(() -> follow(leader, file));
            return follower;
        }
    }

    private static void follow(SocketChannel leader, FileChannel file) throws IOException {
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
        while (Blocking.fill(piece.clear(), leader)) {
            store(piece, file);
        }
    }

    private static FileChannel create(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static void store(ByteBuffer piece, FileChannel file) throws IOException {
        write(piece, file);
        file.force(false);
    }

    private static void write(ByteBuffer piece, WritableByteChannel to) throws IOException {
        piece.clear();
        while (piece.hasRemaining()) {
            to.write(piece);
        }
    }
}
