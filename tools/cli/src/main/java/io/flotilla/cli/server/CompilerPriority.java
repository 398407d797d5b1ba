package io.flotilla.cli.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.log.fs.Linux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM's optimizing compiler, C2, yield to the broker's threads on Linux. It works without a pause for a broker's first minutes,
 * and event loops would queue behind it for a processor. The JVM's own {@code CompilerThreadPriority} would also slow the quick compiler,
 * which leaves a busy broker in the interpreter.
 */
@NullMarked
final class CompilerPriority {
    private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);

    /** Linux cuts the names of threads to 15 bytes. */
    private static final String C2_THREAD = "C2 CompilerThre";

    private CompilerPriority() {}

    /**
     * Adds to the nice value of a JVM's C2 threads. It only logs a failure, because the broker also works without it.
     *
     * @param process the JVM's directory in {@code /proc}
     */
    static void lower(Path process, int increment) {
        if (increment <= 0) {
            return;
        }
        try {
            for (int thread : c2Threads(process)) {
                if (!Linux.lowerPriority(thread, increment)) {
                    throw new IOException("Cannot change the priority of thread " + thread);
                }
            }
        } catch (IOException e) {
            LOG.info("The JVM's compiler keeps its priority, so the first minutes may be slower: {}", e.toString());
        }
    }

    private static List<Integer> c2Threads(Path process) throws IOException {
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            return threads.filter(CompilerPriority::isC2)
                    .map(thread -> Integer.valueOf(thread.getFileName().toString()))
                    .toList();
        }
    }

    private static boolean isC2(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"), ISO_8859_1).startsWith(C2_THREAD);
        } catch (IOException e) {
            // The thread has exited since the listing.
            return false;
        }
    }
}
