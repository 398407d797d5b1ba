package io.flotilla.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompilerPriorityTest {
    @TempDir
    Path process;

    private void addThread(int id, String name) throws IOException {
        Path thread = Files.createDirectories(process.resolve("task/" + id));
        Files.writeString(
                thread.resolve("stat"), id + " (" + name + ") S 1 7 7 0 -1 4194368 90 0 0 0 51 2 0 0 23 3 19 0 8812\n");
    }

    @Test
    void onlyC2ThreadsDropBelowThePriorityThatTheBrokerStartedWith() throws IOException {
        addThread(7, "java");
        addThread(8, "C2 CompilerThre");
        addThread(9, "C2 CompilerThre");
        addThread(11, "C1 CompilerThre");
        // A thread that exits during the scan.
        Files.createDirectories(process.resolve("task/12"));

        List<String> command = CompilerPriority.reniceCommand(process, 10);

        assertThat(command).startsWith("renice", "13", "-p").contains("8", "9").hasSize(5);
    }

    @Test
    void aJvmWithoutC2NeedsNoCommand() throws IOException {
        addThread(8, "C1 CompilerThre");

        assertThat(CompilerPriority.reniceCommand(process, 10)).isEmpty();
    }

    @Test
    void anIncrementOfZeroNeedsNoProcFileSystem() throws IOException {
        assertThat(CompilerPriority.reniceCommand(process.resolve("absent"), 0)).isEmpty();
    }
}
