package io.flotilla.cli.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    private static final String C2_THREAD = "(C2 CompilerThre) ";

    /** Counted from the first field after the name in a thread's {@code stat}; see proc(5). */
    private static final int NICE_FIELD = 16;

    private CompilerPriority() {}

    /**
     * Adds to the nice value of a JVM's C2 threads. Does not wait for the result, because the broker also works without it.
     *
     * @param process the JVM's directory in {@code /proc}
     */
    static void lower(Path process, int increment) {
        try {
            List<String> command = reniceCommand(process, increment);
            if (!command.isEmpty()) {
                new ProcessBuilder(command)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start();
            }
        } catch (IOException e) {
            LOG.info("The JVM's compiler keeps its priority, so the first minutes may be slower: {}", e.toString());
        }
    }

    /** Returns an empty list if there is nothing to change. */
    static List<String> reniceCommand(Path process, int increment) throws IOException {
        List<String> command = new ArrayList<>();
        if (increment <= 0) {
            return command;
        }
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                String stat = readStat(thread);
                int name = stat.indexOf(C2_THREAD);
                if (name < 0) {
                    continue;
                }
                if (command.isEmpty()) {
                    // An absolute value, because util-linux and BusyBox disagree about -n.
                    int nice = Integer.parseInt(
                            stat.substring(name + C2_THREAD.length()).split(" ", -1)[NICE_FIELD]);
                    command.addAll(List.of("renice", Integer.toString(nice + increment), "-p"));
                }
                command.add(thread.getFileName().toString());
            }
        }
        return command;
    }

    /** Returns an empty text for a thread that has exited since the listing. */
    private static String readStat(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"), ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
