package io.flotilla.testkit.internal;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The data of one broker, across restarts: all that lies under {@link #root}. Thread-safe. */
public final class Disk implements AutoCloseable {
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final Path root;
    private final FileSystem real = new JdkFileSystem();
    private final @Nullable MemoryFileSystem memory;
    private final AtomicLong freeBytes = new AtomicLong(UNLIMITED);

    private Disk(Path root, @Nullable MemoryFileSystem memory) {
        this.root = root;
        this.memory = memory;
    }

    /** Creates a disk on the heap. */
    public static Disk inMemory() {
        MemoryFileSystem memory = new MemoryFileSystem();
        memory.setClock(System::currentTimeMillis);
        return new Disk(Path.of("/flotilla-memory-disk").toAbsolutePath(), memory);
    }

    /** Creates a disk in a new directory under {@code java.io.tmpdir}. */
    public static Disk temporary() {
        try {
            return new Disk(Files.createTempDirectory("flotilla-").toAbsolutePath(), null);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a temporary directory for a broker", e);
        }
    }

    public Path root() {
        return root;
    }

    public boolean isInMemory() {
        return memory != null;
    }

    /** Returns where a path lives. Files outside the root, such as a key store that a property names, are always real. */
    public FileSystem filesOf(Path path) {
        return memory != null && (path.startsWith(root) || root.startsWith(path)) ? memory : real;
    }

    /** Lets files grow by only this many more bytes. Deleting files gives none back. */
    public void fill(long leftBytes) {
        freeBytes.set(leftBytes);
    }

    /** Lifts the limit of {@link #fill}. */
    public void free() {
        freeBytes.set(UNLIMITED);
    }

    boolean isLimited(Path path) {
        return freeBytes.get() != UNLIMITED && path.startsWith(root);
    }

    long freeSpace(Path path) throws IOException {
        return Math.min(freeBytes.get(), filesOf(path).freeSpace(path));
    }

    void allocate(Path file, long bytes) throws NoSpaceException {
        if (freeBytes.getAndUpdate(free -> free == UNLIMITED || free < bytes ? free : free - bytes) < bytes) {
            throw new NoSpaceException("No space left for " + file, null);
        }
    }

    /** Keeps, loses or tears what was not synced. Only for a disk in memory, once its broker has ended. */
    void losePower(RandomGenerator random) {
        if (memory == null) {
            throw new IllegalStateException("Only a disk in memory can lose power");
        }
        memory.powerLoss(random);
    }

    /** Deletes a temporary directory. */
    @Override
    public void close() {
        if (memory == null && Files.exists(root)) {
            try (Stream<Path> paths = Files.walk(root)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot delete " + root, e);
            }
        }
    }
}
