package io.flotilla.broker.config;

import static io.flotilla.broker.config.properties.BrokerProperties.MAX_CONNECTIONS;
import static io.flotilla.broker.config.properties.BrokerProperties.NUM_IO_THREADS;

import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool.Area;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The resources of a broker's process, and the defaults that grow with them. A property's declared default is the minimum. Immutable.
 *
 * @param memoryBytes the heap or the direct memory, whichever is smaller
 * @param openFiles the limit of file descriptors; {@link Long#MAX_VALUE} if there is none
 */
@NullMarked
public record Machine(int processors, long memoryBytes, long openFiles) {
    /** No pool counts a connection's own state, which must fit the memory plan's headroom. */
    private static final long BYTES_PER_CONNECTION = 128 << 10;

    /** Segments that are being read or closed, and the directory's own files. */
    private static final int OTHER_FILES_PER_DIRECTORY = 1_600;

    /** Each thread may hold buffers while it opens a log. */
    private static final long BYTES_PER_IO_THREAD = 16 << 20;

    private static final int MAX_IO_THREADS = 64;

    public static Machine of(int processors, MemoryPlan memory, long openFiles) {
        return new Machine(processors, Math.min(memory.sizeBytes(Area.HEAP), memory.sizeBytes(Area.DIRECT)), openFiles);
    }

    /**
     * Half of a broker's work runs on other threads. Each loop also sends its own frames, so more loops batch less; beyond four, they
     * grow half as fast.
     */
    static int eventLoops(int processors) {
        return Math.max(1, Math.max(Math.min(4, processors / 2), processors / 4));
    }

    Map<Property<Integer>, Integer> defaults(BrokerConfig config) {
        return Map.of(
                MAX_CONNECTIONS, atLeastDefault(MAX_CONNECTIONS, connections(config)),
                NUM_IO_THREADS, atLeastDefault(NUM_IO_THREADS, ioThreads(config)));
    }

    private long connections(BrokerConfig config) {
        long directories = config.logDirs().size();
        Integer segments = config.get(StorageProperties.MAX_OPEN_SEGMENTS);
        long forSegments = segments == null ? openFiles / 2 : segments * directories;
        long free = openFiles - forSegments - directories * OTHER_FILES_PER_DIRECTORY;
        // A quarter stays for the connections that wait, use the headroom or go to other brokers.
        return Math.min(free - free / 4, memoryBytes / BYTES_PER_CONNECTION);
    }

    /** Each log directory has its own pool, and its threads mostly wait for the disk. */
    private long ioThreads(BrokerConfig config) {
        long all = Math.min(2L * processors, memoryBytes / BYTES_PER_IO_THREAD);
        return Math.min(MAX_IO_THREADS, all / config.logDirs().size());
    }

    private static int atLeastDefault(Property<Integer> property, long value) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(property.defaultValue(), value));
    }
}
