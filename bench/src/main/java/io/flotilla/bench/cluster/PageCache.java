package io.flotilla.bench.cluster;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Asks Linux how much of a topic's segment files is in the page cache. Asking loads no page. */
@NullMarked
final class PageCache {
    /** The first page of each such range stands for the range. */
    private static final long SAMPLE_BYTES = 64 << 10;

    private PageCache() {}

    /** @param data a broker's log directory, in which neither system may delete or compact the topic meanwhile */
    static long cachedBytes(Path data, String topic) throws IOException {
        long bytes = 0;
        for (Path partition : list(data, topic + "-\\d+")) {
            for (Path segment : list(partition, "\\d+\\.log")) {
                bytes += cachedBytes(segment);
            }
        }
        return bytes;
    }

    private static Path[] list(Path directory, String pattern) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return entries.filter(entry -> entry.getFileName().toString().matches(pattern))
                    .toArray(Path[]::new);
        }
    }

    private static long cachedBytes(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            MemorySegment content = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            long bytes = 0;
            for (long at = 0; at < content.byteSize(); at += SAMPLE_BYTES) {
                if (content.asSlice(at, 1).isLoaded()) {
                    bytes += Math.min(SAMPLE_BYTES, content.byteSize() - at);
                }
            }
            return bytes;
        }
    }
}
