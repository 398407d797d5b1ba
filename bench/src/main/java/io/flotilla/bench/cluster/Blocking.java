package io.flotilla.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Input and output with a thread for each channel, for the programs that stand in for brokers. */
final class Blocking {
    /** What such a thread does. */
    interface Work {
        void run() throws IOException;
    }

    private Blocking() {}

    /** Starts a thread that does not keep the program alive; what it fails of goes to the standard error. */
    static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** Fills a buffer; false if the other side has gone. */
    static boolean fill(ByteBuffer buffer, SocketChannel from) throws IOException {
        while (buffer.hasRemaining()) {
            if (from.read(buffer) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Writes what remains of two buffers, with one system call if the socket has room. */
    static void write(SocketChannel to, ByteBuffer head, ByteBuffer body) throws IOException {
        ByteBuffer[] parts = {head, body};
        while (body.hasRemaining()) {
            to.write(parts);
        }
    }
}
