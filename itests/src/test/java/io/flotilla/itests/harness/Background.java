package io.flotilla.itests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A client process that runs beside a test, which may kill and restart it. All its runs append to one log file. */
public final class Background implements AutoCloseable {
    private static final int SHOWN_LINES = 60;

    private final Path log;
    private Process process;

    public Background(Command command, Path log) throws IOException {
        this.log = log;
        start(command);
    }

    /** Starts a command after {@link #kill}. */
    public void start(Command command) throws IOException {
        process = command.builder()
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    public long pid() {
        return process.pid();
    }

    /** Fails with the end of the log if the process has exited with an error. */
    public void assertNotFailed() throws IOException {
        if (!process.isAlive() && process.exitValue() != 0) {
            List<String> lines = Files.readAllLines(log);
            throw new AssertionError("exit " + process.exitValue() + "; " + log + " ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())));
        }
    }

    /** Ends the process with SIGKILL and waits until it is gone. */
    public void kill() {
        process.destroyForcibly().onExit().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        kill();
    }
}
