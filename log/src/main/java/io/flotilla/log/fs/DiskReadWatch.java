package io.flotilla.log.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Asks Linux how much the calling thread has read from disks. A clock cannot tell, because read-ahead makes a fast SSD look like the page
 * cache. Each thread keeps its file of counters open, because opening it costs several times as much as reading it. Thread-safe.
 */
@NullMarked
final class DiskReadWatch {
    /** The system does not say, or the process is out of file handles. */
    static final long UNKNOWN = -1;

    private static final Path COUNTERS = Path.of("/proc/thread-self/io");
    private static final boolean IS_AVAILABLE = Files.isReadable(COUNTERS);
    private static final String LABEL = "read_bytes: ";
    private static final int MAX_TEXT_BYTES = 256;

    /** The next thread that opens its file closes those of threads that have ended. */
    private final Map<Thread, FileChannel> counters = new ConcurrentHashMap<>();

    /** Returns the bytes since the thread began, or {@link #UNKNOWN}. Takes one system call. */
    long bytesRead() {
        if (!IS_AVAILABLE) {
            return UNKNOWN;
        }
        ByteBuffer bytes = ByteBuffer.allocate(MAX_TEXT_BYTES);
        try {
            countersOf(Thread.currentThread()).read(bytes, 0);
        } catch (IOException e) {
            // This must not pass for a failure of the watched file.
            return UNKNOWN;
        }
        String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
        int start = text.indexOf(LABEL);
        int end = text.indexOf('\n', start);
        return start < 0 || end < 0 ? UNKNOWN : Long.parseLong(text, start + LABEL.length(), end, 10);
    }

    private FileChannel countersOf(Thread thread) throws IOException {
        FileChannel file = counters.get(thread);
        // An interrupt closes a channel.
        if (file == null || !file.isOpen()) {
            closeUnused();
            file = FileChannel.open(COUNTERS);
            counters.put(thread, file);
        }
        return file;
    }

    private void closeUnused() throws IOException {
        for (Thread thread : List.copyOf(counters.keySet())) {
            FileChannel unused = thread.isAlive() ? null : counters.remove(thread);
            if (unused != null) {
                unused.close();
            }
        }
    }
}
