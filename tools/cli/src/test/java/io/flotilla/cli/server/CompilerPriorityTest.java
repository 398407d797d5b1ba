package io.flotilla.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class CompilerPriorityTest {
    /** Counted from the first field after the name in a thread's {@code stat}; see proc(5). */
    private static final int NICE_FIELD = 16;

    private static final int MAX_NICE = 19;

    @TempDir
    Path jvm;

    private final List<Process> threads = new ArrayList<>();

    @AfterEach
    void stop() {
        threads.forEach(Process::destroyForcibly);
    }

    /** A process stands in for the thread, because its priority cannot be raised again. */
    private Process addThread(String name) throws IOException {
        Process thread = new ProcessBuilder("nice", "-n", "3", "cat").start();
        threads.add(thread);
        // Once cat answers, nice has done its work.
        thread.getOutputStream().write('\n');
        thread.getOutputStream().flush();
        assertThat(thread.getInputStream().read()).isEqualTo('\n');
        Path task = Files.createDirectories(jvm.resolve("task/" + thread.pid()));
        Files.writeString(task.resolve("comm"), name + "\n");
        return thread;
    }

    private static int nice(Process thread) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + thread.pid() + "/stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
    }

    @Test
    void onlyC2ThreadsDropBelowThePriorityThatTheBrokerStartedWith() throws IOException {
        Process c2 = addThread("C2 CompilerThre");
        Process c1 = addThread("C1 CompilerThre");
        // A thread that exits during the scan.
        Files.createDirectories(jvm.resolve("task/0"));
        int before = nice(c2);

        CompilerPriority.lower(jvm, 10);

        assertThat(nice(c2)).isEqualTo(Math.min(MAX_NICE, before + 10));
        assertThat(nice(c1)).isEqualTo(before);
    }
}
