package io.flotilla.bench.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/** A file that stands in for all logs of a broker: it is appended to and synced, and never read. For one thread. */
final class BareLog {
    /** The most that is sent or written at a time: more than a producer with batches of 64 KB has on its way to a broker. */
    static final int PIECE_BYTES = 1 << 20;

    private final FileChannel file;

    BareLog(Path path) throws IOException {
        Files.createDirectories(path.getParent());
        file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    /** A buffer of {@link #PIECE_BYTES} that stand in for records. Not zeros, which some disks do not store. */
    static ByteBuffer newPiece() {
        byte[] bytes = new byte[PIECE_BYTES];
        new Random(0).nextBytes(bytes);
        return ByteBuffer.allocateDirect(PIECE_BYTES).put(bytes);
    }

    /** Appends what is before a buffer's limit; durable on return. */
    void append(ByteBuffer piece) throws IOException {
        piece.rewind();
        while (piece.hasRemaining()) {
            file.write(piece);
        }
        file.force(false);
    }
}
