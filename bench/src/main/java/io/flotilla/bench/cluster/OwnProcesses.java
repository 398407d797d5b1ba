package io.flotilla.bench.cluster;

import io.flotilla.cli.options.CommandException;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.ParallelIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Every process that a benchmark has started, and the directory for all that they write. Closing kills those that still run
 * and deletes the directory; so does the end of this program, also by Ctrl-C. All methods may be called from any thread.
 */
public final class OwnProcesses implements AutoCloseable {
    private static final int KILL_SECONDS = 20;

    private final Set<Process> processes = ConcurrentHashMap.newKeySet();
    private final Path directory;
    private final Thread hook;
    private volatile boolean ending;

    private OwnProcesses(Path directory) {
        this.directory = directory;
        this.hook = new Thread(this::end, "end-own-processes");
    }

    /** @param parent of the new temporary directory; null for the system's own place */
    public static OwnProcesses in(Path parent) throws IOException {
        String prefix = "flotilla-bench-";
        OwnProcesses own = new OwnProcesses(
                parent == null ? Files.createTempDirectory(prefix) : Files.createTempDirectory(parent, prefix));
        Runtime.getRuntime().addShutdownHook(own.hook);
        return own;
    }

    /** For data, properties and logs; deleted at the end. */
    public Path directory() {
        return directory;
    }

    /** Whether this program is being ended from outside. What then fails was made to fail. */
    public boolean ending() {
        return ending;
    }

    Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        processes.add(process);
        if (ending) {
            process.destroyForcibly();
            throw new CommandException("interrupted");
        }
        return process;
    }

    /** A process that has ended and needs no more care. */
    void forget(Process process) {
        processes.remove(process);
    }

    private void end() {
        ending = true;
        killAll();
        deleteDirectory();
    }

    private void killAll() {
        processes.forEach(Process::destroyForcibly);
        try {
            for (Process process : processes) {
                process.waitFor(KILL_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Deletes a cluster's directory. Its partitions' directories go several at a time, for each can wait milliseconds for the disk. */
    static void deleteCluster(Path root) throws IOException {
        List<Path> partitions;
        try (Stream<Path> entries = Files.walk(root, 2)) {
            partitions = entries.filter(entry -> root.relativize(entry).getNameCount() == 2)
                    .toList();
        } catch (NoSuchFileException | UncheckedIOException e) {
            // The end of this program is deleting it too.
            return;
        }
        ParallelIo.forEach(new JdkFileSystem(), partitions, task -> new Thread(task).start(), OwnProcesses::delete);
        delete(root);
    }

    /** Deletes a directory with all that is in it; no error when it is absent, or when somebody else deletes it meanwhile. */
    static void delete(Path root) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (e instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw e;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, IOException e) throws IOException {
                if (e != null) {
                    throw e;
                }
                Files.deleteIfExists(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private void deleteDirectory() {
        try {
            delete(directory);
        } catch (IOException e) {
            System.err.println("flotilla: could not delete " + directory + " (" + e + "); delete it yourself");
        }
    }

    @Override
    public void close() {
        killAll();
        deleteDirectory();
        if (!ending) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }
}
