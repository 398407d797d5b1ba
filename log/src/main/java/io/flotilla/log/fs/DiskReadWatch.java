package io.flotilla.log.fs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks Linux whether the calling thread has read from a disk since the watch began. A clock cannot tell, because read-ahead makes a fast
 * SSD look like the page cache. Takes four system calls; for one thread.
 */
@NullMarked
final class DiskReadWatch implements Closeable {
    private static final Path COUNTERS = Path.of("/proc/thread-self/io");
    private static final boolean IS_AVAILABLE = Files.isReadable(COUNTERS);
    private static final int MAX_TEXT_BYTES = 256;

    /** Null without the counters, or while the process is out of file handles. */
    private final @Nullable FileChannel counters = open();

    private final String before = readBytesLine();

    /** False if the system does not say. */
    boolean hasRead() {
        return !readBytesLine().equals(before);
    }

    private static @Nullable FileChannel open() {
        try {
            return IS_AVAILABLE ? FileChannel.open(COUNTERS) : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Empty on failure, which must not pass for a failure of the watched file. */
    private String readBytesLine() {
        if (counters == null) {
            return "";
        }
        ByteBuffer bytes = ByteBuffer.allocate(MAX_TEXT_BYTES);
        try {
            counters.read(bytes, 0);
        } catch (IOException e) {
            return "";
        }
        String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
        int start = text.indexOf("read_bytes:");
        int end = text.indexOf('\n', start);
        return start < 0 || end < 0 ? "" : text.substring(start, end);
    }

    @Override
    public void close() throws IOException {
        if (counters != null) {
            counters.close();
        }
    }
}
