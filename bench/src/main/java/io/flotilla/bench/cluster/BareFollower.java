package io.flotilla.bench.cluster;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/**
 * A thread behind a socket that stands in for a follower, as its leader sees it. It is sent pieces, each behind its length in four bytes,
 * appends them to a {@link BareLog}, and answers each with one byte. For one thread.
 */
final class BareFollower {
    private final SocketChannel socket;
    private final ByteBuffer length = ByteBuffer.allocateDirect(Integer.BYTES);
    private final ByteBuffer answer = ByteBuffer.allocateDirect(1);
    private boolean awaited;

    /** Starts it; it runs until the program ends. */
    BareFollower(Path file) throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            socket = SocketChannel.open(server.getLocalAddress()).setOption(StandardSocketOptions.TCP_NODELAY, true);
            SocketChannel leader = server.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
            BareLog log = new BareLog(file);
            Blocking.inBackground(() -> follow(leader, log));
        }
    }

    private static void follow(SocketChannel leader, BareLog log) throws IOException {
        ByteBuffer head = ByteBuffer.allocateDirect(Integer.BYTES);
        ByteBuffer piece = ByteBuffer.allocateDirect(BareLog.PIECE_BYTES);
        while (Blocking.fill(head.clear(), leader)
                && Blocking.fill(piece.clear().limit(head.getInt(0)), leader)) {
            log.append(piece);
            leader.write(head.clear().limit(1));
        }
    }

    /** Sends what is before a buffer's limit, once the piece before is durable. */
    void send(ByteBuffer piece) throws IOException {
        awaitDurable();
        Blocking.write(socket, length.clear().putInt(0, piece.limit()), piece.rewind());
        awaited = true;
    }

    /** Returns when all that was sent is durable. */
    void awaitDurable() throws IOException {
        if (awaited && !Blocking.fill(answer.clear(), socket)) {
            throw new EOFException("the follower has ended");
        }
        awaited = false;
    }
}
