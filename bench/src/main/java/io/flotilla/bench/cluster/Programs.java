package io.flotilla.bench.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SPARSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.flotilla.cli.options.CommandException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs programs to their end: Kafka's tools, loads of ours, tools of the JDK. */
public final class Programs {
    private static final int SHOWN_CHARACTERS = 800;
    private static final int PIECE_BYTES = 1 << 20;

    private final Installation installation;
    private final OwnProcesses processes;
    private final Security security;
    private final Pinning pinning;

    public Programs(Installation installation, OwnProcesses processes, Security security, Pinning pinning) {
        this.pinning = pinning;
        this.security = security;
        this.installation = installation;
        this.processes = processes;
    }

    Installation installation() {
        return installation;
    }

    OwnProcesses processes() {
        return processes;
    }

    public Security security() {
        return security;
    }

    Pinning pinning() {
        return pinning;
    }

    /** Returns programs like these for a cluster with or without TLS, passwords and ACLs. */
    public Programs secured(boolean secure) throws IOException {
        Path directory = Files.createTempDirectory(processes.directory(), "security-");
        return new Programs(installation, processes, Security.create(directory, secure), pinning);
    }

    /** A directory for inputs of programs; it is deleted at the end. */
    public Path directory() {
        return processes.directory();
    }

    /** The file of client properties that Kafka's tools take as {@code --command-config}. */
    public Path clientConfig() {
        return security.loadFile();
    }

    /** Runs a class of Apache Kafka's with Kafka's own libraries and returns what it printed. */
    public String kafkaTool(String type, int timeoutSeconds, Object... arguments) throws IOException {
        List<String> command = kafkaCommand(List.of("-Xmx512m"), type);
        return run(type, command, timeoutSeconds, arguments);
    }

    /** Starts MirrorMaker 2, which runs until the caller ends it. It counts as a broker for pinning. */
    public Process startMirrorMaker(String heap, Path properties) throws IOException {
        return startConnect("mirrormaker", "org.apache.kafka.connect.mirror.MirrorMaker", heap, properties);
    }

    /** The same for any program of Kafka Connect, with the libraries of a profile in {@code bench/kafka/pom.xml}. */
    Process startConnect(String profile, String type, String heap, Path... properties) throws IOException {
        List<String> command = kafkaCommand(
                installation.kafkaLibraries().resolve(profile),
                List.of("-Xms" + heap, "-Xmx" + heap, "-XX:+UseG1GC"),
                type);
        List.of(properties).forEach(file -> command.add(file.toString()));
        Path log = Files.createTempFile(processes.directory(), "program-", ".log");
        return processes.start(new ProcessBuilder(pinning.broker(command))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
    }

    /** Runs a class of this program's in a JVM of its own and returns what it printed. */
    public String ownProgram(Class<?> type, int timeoutSeconds, Object... arguments) throws IOException {
        return run(type.getSimpleName(), ownCommand(type, arguments), timeoutSeconds);
    }

    /** The same with further options for the JVM. */
    public String ownProgram(List<String> options, Class<?> type, int timeoutSeconds, Object... arguments)
            throws IOException {
        List<String> command = ownCommand(type, arguments);
        command.addAll(1, options);
        return run(type.getSimpleName(), command, timeoutSeconds);
    }

    List<String> ownCommand(Class<?> type, Object... arguments) {
        List<String> command = new ArrayList<>(List.of(
                installation.java().toString(),
                "-Xmx512m",
                "-Dflotilla.log.level=ERROR",
                "-D" + ClientSettings.FILE_PROPERTY + "=" + clientConfig(),
                "-cp",
                System.getProperty("java.class.path"),
                type.getName()));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        return command;
    }

    /**
     * Fills memory that nothing uses with what the system keeps of files, as it is on a machine that has run for a while. Free memory of a
     * virtual machine may be its host's: to get a page back costs many times as much as writing it, and would be charged to whoever
     * writes files next.
     */
    public void fillMemory() throws IOException {
        Path file = Files.createTempFile(processes.directory(), "nothing-", "");
        try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE, SPARSE)) {
            long end = ProcessFigures.freeMemoryMb() << 20;
            channel.write(ByteBuffer.allocate(1), end);
            ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
            for (long at = 0; at < end; at += PIECE_BYTES) {
                channel.read(piece.clear(), at);
            }
        }
    }

    /** Writes the page cache to the disk, so that no system pays for what another has left there. */
    public void syncDisk() throws IOException {
        run("sync", new ArrayList<>(List.of("sync", "-f")), 300, directory());
    }

    public static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    /** CPU seconds that programs have taken which were run to their end. */
    public double cpuSeconds() {
        return ProcessFigures.endedChildrenCpuSeconds();
    }

    /** Sends a running JVM a command of {@code jcmd} and returns the answer. */
    public String jcmd(long pid, Object... command) throws IOException {
        if (!Files.isExecutable(installation.jcmd())) {
            throw new CommandException("this needs a JDK, but " + installation.jcmd() + " is not there; set JAVA_HOME");
        }
        List<String> words = new ArrayList<>(List.of(installation.jcmd().toString(), Long.toString(pid)));
        return run("jcmd", words, 60, command);
    }

    /** Returns the bytes that a JVM's heap holds after a full collection. */
    public long liveHeapBytes(long pid) throws IOException {
        String histogram = jcmd(pid, "GC.class_histogram").strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    List<String> kafkaCommand(List<String> options, String type) throws IOException {
        return kafkaCommand(installation.kafkaLibraries(), options, type);
    }

    private List<String> kafkaCommand(Path libraries, List<String> options, String type) throws IOException {
        List<String> command = new ArrayList<>(List.of(installation.java().toString()));
        command.addAll(options);
        command.addAll(List.of(
                "-Duser.language=en",
                "-Dlog4j2.configurationFile=" + logging().toUri(),
                "-cp",
                libraries + "/*",
                type));
        return command;
    }

    private Path logging() throws IOException {
        Path file = processes.directory().resolve("log4j2.properties");
        if (!Files.exists(file)) {
            Files.writeString(file, """
                    rootLogger.level=warn
                    rootLogger.appenderRef.stderr.ref=STDERR
                    appender.stderr.type=Console
                    appender.stderr.name=STDERR
                    appender.stderr.target=SYSTEM_ERR
                    appender.stderr.layout.type=PatternLayout
                    appender.stderr.layout.pattern=%d %p %c{1} %m%n
                    """);
        }
        return file;
    }

    String run(String name, List<String> command, int timeoutSeconds, Object... arguments) throws IOException {
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        Path out = Files.createTempFile(processes.directory(), "program-", ".out");
        Path err = Files.createTempFile(processes.directory(), "program-", ".err");
        Process process = processes.start(new ProcessBuilder(pinning.load(command))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile()));
        try {
            process.getOutputStream().close();
            if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
                throw new CommandException(name + " was not done after " + timeoutSeconds + " s");
            }
            if (process.exitValue() != 0) {
                throw new CommandException(
                        name + " ended with exit code " + process.exitValue() + ": " + end(read(out) + read(err)));
            }
            return read(out);
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted");
        } finally {
            processes.forget(process);
            Files.deleteIfExists(out);
            Files.deleteIfExists(err);
        }
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    private static String end(String text) {
        return text.substring(Math.max(0, text.length() - SHOWN_CHARACTERS)).strip();
    }
}
