package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The distribution, unpacked where a user might, and its command, used as the README says. */
@Tag("full")
class CommandLineTest {
    private static final int METRICS_OFFSET = 552;
    private static final long LIMIT_SECONDS = 120;

    /** What a command left behind. */
    private record Done(int exitCode, String out, String err) {
        List<String> lines() {
            return out.lines().toList();
        }
    }

    private final Path dir = TestDirectory.empty("command-line");

    private Path home;
    private int basePort;

    @BeforeEach
    void unpack() throws Exception {
        Path archive = Distribution.archive();
        Path place = Files.createDirectory(dir.resolve("a place"));
        Done unpacked = run(List.of("tar", "xzf", archive.toString(), "-C", place.toString()), "");
        assertThat(unpacked.exitCode()).as(unpacked.err()).isZero();
        try (Stream<Path> entries = Files.list(place)) {
            home = entries.findFirst().orElseThrow();
        }
        basePort = FreePorts.findRun(3, METRICS_OFFSET);
    }

    @AfterEach
    void stop() throws Exception {
        if (home != null) {
            flotilla("cluster", "stop");
        }
    }

    @Test
    void withoutASettingTheHeapIsAQuarterOfTheMemoryWithinBounds() throws Exception {
        assertThat(heapMib("1g", "FLOTILLA_HEAP=")).isEqualTo(512);
        assertThat(heapMib("8g", "FLOTILLA_HEAP=")).isEqualTo(2048);
        assertThat(heapMib("256g", "FLOTILLA_HEAP=")).isEqualTo(8192);
        assertThat(heapMib("8g", "FLOTILLA_HEAP=1GB")).isEqualTo(1024);
        assertThat(heapMib("8g", "JAVA_TOOL_OPTIONS=-Xmx64m")).isEqualTo(512);
    }

    private long heapMib(String memory, String variable) throws Exception {
        String options = "FLOTILLA_OPTS=-XX:MaxRAM=" + memory + " -XX:+PrintCommandLineFlags -version";
        String flags = run(
                        List.of(
                                "env",
                                variable,
                                options,
                                home.resolve("bin/flotilla").toString(),
                                "start"),
                        "")
                .out();
        return Long.parseLong(flags.replaceAll("(?s).*-XX:MaxHeapSize=(\\d+).*", "$1")) >> 20;
    }

    @Test
    void aClusterIsStartedUsedBrokenMendedAndStopped() throws Exception {
        Done started = flotilla("cluster", "start", "--base-port", Integer.toString(basePort), "--heap", "256m");
        assertThat(started.exitCode()).as(started.out() + started.err()).isZero();
        assertThat(started.out()).contains("Flotilla is ready: bootstrap.servers=" + bootstrap());
        assertThat(flotilla("cluster", "start").out()).contains("Already running");
        assertThat(flotilla("cluster", "status").lines())
                .hasSize(4)
                .filteredOn(line -> line.contains("ready"))
                .hasSize(3);

        startedFromTheArchive();
        useTopic();
        useGroup();
        breakAndMend();

        assertThat(flotilla("cluster", "stop").out()).contains("Stopped 3 of 3 brokers");
        assertThat(flotilla("cluster", "status").exitCode()).isEqualTo(1);
        assertThat(flotilla("cluster", "pids").out()).isEmpty();
        assertThat(flotilla("topic", "list").exitCode()).isEqualTo(1);
    }

    /** The first start of all has the JVM archive the classes of a broker; brokers map that file instead of loading them. */
    private void startedFromTheArchive() throws Exception {
        Path java = Path.of(System.getProperty("java.home"));
        if (!Files.exists(java.resolve("lib/server/classes.jsa"))) {
            // This Java has no archive of its own classes, on which another could build.
            return;
        }
        for (String pid : flotilla("cluster", "pids").out().trim().split(",")) {
            assertThat(Path.of("/proc", pid, "maps")).content().contains(home + "/classes-");
        }
    }

    private void useTopic() throws Exception {
        assertThat(flotilla("topic", "create", "hello", "--partitions", "3", "--config", "retention.ms=3600000")
                        .out())
                .isEqualTo("Created topic hello: 3 partitions, replication factor 3\n");
        assertThat(flotilla("topic", "create", "hello").exitCode()).isEqualTo(1);
        assertThat(flotilla("topic", "list").lines()).containsExactly("hello");
        assertThat(flotilla("topic", "describe", "hello").out())
                .contains("partitions 3  replication factor 3")
                .contains("Config retention.ms=3600000");

        assertThat(flotillaReading("a:1\nb:zürich\n", "produce", "hello", "-k", ":", "--compression", "lz4")
                        .exitCode())
                .isZero();
        assertThat(flotilla("consume", "hello", "--from-beginning", "-n", "2", "-f", "%k=%s\\n")
                        .lines())
                .containsExactlyInAnyOrder("a=1", "b=zürich");
    }

    private void useGroup() throws Exception {
        Done read = flotilla(
                "consume", "hello", "--group", "readers", "--from-beginning", "-n", "2", "--timeout-ms", "20000");
        assertThat(read.exitCode()).as(read.err()).isZero();
        Done again = flotilla("consume", "hello", "--group", "readers", "--from-beginning", "--timeout-ms", "1000");
        assertThat(again.out()).as("records that were committed already").isEmpty();
        assertThat(flotilla("group", "list").out()).contains("readers");
        assertThat(flotilla("group", "describe", "readers").lines())
                .anySatisfy(line -> assertThat(line).startsWith("Group readers  state Empty"))
                .filteredOn(line -> line.startsWith("hello"))
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(line.split(" +")[4]).as("lag in: %s", line).isEqualTo("0"));
    }

    /** A full disk is told from a broken one by the C library's words. */
    @Test
    void theJvmHearsOfErrorsInEnglishWhateverTheUserSpeaks() throws Exception {
        program("jdk/bin/java", "echo \"$LANG,$LC_ALL,$LC_MESSAGES\"");
        assertThat(run(withFakes("LC_ALL=de_DE.UTF-8", "help"), "").lines()).containsExactly("de_DE.UTF-8,,C");
    }

    @Test
    void theJvmGetsUtf8FileNamesInTheCLocale() throws Exception {
        program("jdk/bin/java", "echo \"$LC_CTYPE\"");
        assertThat(run(withFakes("LC_CTYPE=POSIX", "help"), "").lines()).containsExactly("C.UTF-8");
    }

    @Test
    void aBrokerHasBothCompilersAndG1UnlessTheUserChoosesOtherwise() throws Exception {
        program("jdk/bin/java", "echo \"$@\"");
        assertThat(run(withFakes("FLOTILLA_OPTS=", "start"), "").out())
                .contains(" -XX:+UseG1GC ")
                .doesNotContain("TieredStopAtLevel", "UseSerialGC");
        assertThat(run(withFakes("FLOTILLA_OPTS=" + Command.SHORT_LIVED_JVM, "start"), "")
                        .out())
                .contains(Command.SHORT_LIVED_JVM)
                .doesNotContain("UseG1GC");
    }

    /** Asks for buffers until there are no more, and says what it is told then. */
    static final class Greedy {
        public static void main(String[] arguments) {
            try {
                while (true) {
                    PooledByteBufAllocator.DEFAULT.directBuffer(1 << 20);
                }
            } catch (OutOfMemoryError e) {
                System.out.println(e.getClass().getSimpleName());
            }
        }
    }

    /** The JVM's own answer takes half a second, in which the loop that asks does nothing else. */
    @Test
    void aBrokerIsToldAtOnceThatThereIsNoMemoryForBuffers() throws Exception {
        program("jdk/bin/java", "printf '%s\\n' \"$@\"");
        List<String> started = run(withFakes("FLOTILLA_OPTS=-XX:MaxDirectMemorySize=16m", "start"), "")
                .lines();
        List<String> command = new ArrayList<>(started.subList(0, started.indexOf("-cp")));
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Greedy.class.getName()));
        Done asked = run(command, "");
        assertThat(asked.lines()).as(asked.err()).containsExactly("OutOfDirectMemoryError");
    }

    @Test
    void itFindsItsLibrariesWhereCdpathIsSet() throws Exception {
        program("jdk/bin/java", "echo started");
        String relative = dir.relativize(home).resolve("bin/flotilla").toString();
        Done helped = run(List.of("env", "CDPATH=.", "JAVA_HOME=" + dir.resolve("jdk"), relative, "help"), "");
        assertThat(helped.lines()).as(helped.err()).containsExactly("started");
    }

    @Test
    void aStartThatEndsWhileItPreparesLeavesNothing() throws Exception {
        // Stands for the JVM that prepares: it has written something when the script is told to end.
        program("jdk/bin/java", """
                for option; do
                  case $option in -XX:AOTCacheOutput=*) echo half >"${option#*=}" ;; esac
                done
                kill -TERM $PPID
                exec sleep 60""");
        Files.writeString(dir.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Done ended = run(withFakes("FLOTILLA_OPTS=", "start"), "");
        assertThat(ended.exitCode()).isNotZero();
        try (Stream<Path> files = Files.list(home)) {
            assertThat(files.map(file -> file.getFileName().toString())).noneMatch(name -> name.startsWith("classes-"));
        }
    }

    @Test
    void itSaysWhereABrokerMayHaveTooFewFilesOpen() throws Exception {
        program("jdk/bin/java", "echo started");
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 40 && exec \"$@\"", "sh"));
        command.addAll(withFakes("FLOTILLA_OPTS=", "start"));
        Done refused = run(command, "");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("only 40 files").contains("ulimit -n");
    }

    private void program(String name, String script) throws Exception {
        Path file = dir.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Runs a command with the Java and the other programs that were made by {@link #program}. */
    private List<String> withFakes(String variable, String command) {
        return List.of(
                "env",
                variable,
                "JAVA_HOME=" + dir.resolve("jdk"),
                "PATH=" + dir.resolve("bin") + ":" + System.getenv("PATH"),
                home.resolve("bin/flotilla").toString(),
                command);
    }

    private void breakAndMend() throws Exception {
        String[] pids = flotilla("cluster", "pids").out().trim().split(",");
        assertThat(pids).hasSize(3);
        ProcessHandle victim = ProcessHandle.of(Long.parseLong(pids[1])).orElseThrow();
        victim.destroyForcibly();
        victim.onExit().get(LIMIT_SECONDS, TimeUnit.SECONDS);

        Done status = flotilla("cluster", "status");
        assertThat(status.exitCode()).isEqualTo(1);
        assertThat(status.lines().get(2)).startsWith("2").contains("down");
        List<String> more = IntStream.range(0, 1000).mapToObj(i -> "after " + i).toList();
        Done produced = flotillaReading(String.join("\n", more), "produce", "hello");
        assertThat(produced.exitCode()).as(produced.err()).isZero();
        assertThat(produced.err().lines())
                .containsExactly(
                        "Using the cluster at " + bootstrap() + ", from FLOTILLA_BOOTSTRAP",
                        "Wrote 1000 records to hello");
        Done consumed = flotilla("consume", "hello", "--from-beginning", "-n", "1002");
        assertThat(consumed.lines().stream()
                        .filter(line -> line.startsWith("after"))
                        .sorted()
                        .toList())
                .isEqualTo(more.stream().sorted().toList());

        assertThat(flotilla("cluster", "start").exitCode()).isZero();
        assertThat(flotilla("cluster", "pids").out().trim().split(","))
                .hasSize(3)
                .contains(pids[0], pids[2]);
    }

    private Done flotilla(String... arguments) throws Exception {
        return flotillaReading("", arguments);
    }

    private Done flotillaReading(String input, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(home.resolve("bin/flotilla").toString());
        Collections.addAll(command, arguments);
        return run(command, input);
    }

    private Done run(List<String> command, String input) throws Exception {
        Path out = Files.createTempFile(dir, "out", "");
        Path err = Files.createTempFile(dir, "err", "");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .directory(dir.toFile());
        builder.environment().put("XDG_CONFIG_HOME", dir.resolve("config").toString());
        builder.environment().put("FLOTILLA_BOOTSTRAP", bootstrap());
        builder.environment().putIfAbsent("FLOTILLA_OPTS", Command.SHORT_LIVED_JVM);
        Process process = builder.start();
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("still running after " + LIMIT_SECONDS + " s: " + command);
        }
        return new Done(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private String bootstrap() {
        return IntStream.range(0, 3)
                .mapToObj(i -> "127.0.0.1:" + (basePort + i))
                .collect(Collectors.joining(","));
    }
}
