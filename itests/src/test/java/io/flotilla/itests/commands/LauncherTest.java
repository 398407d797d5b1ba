package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code bin/flotilla} asks of Java and Maven. Scripts stand in for both. */
final class LauncherTest {
    private final Path home = TestDirectory.empty("launcher test");

    @BeforeEach
    void install() throws IOException {
        write("bin/flotilla", Files.readString(Path.of("../bin/flotilla")));
        write("tools/bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.createDirectory(home.resolve("lib"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "sim"})
    void onlyLinuxGetsLinuxsOptions(String command) {
        assertThat(flotilla("linux-gnu", command).orFail().lines()).contains("-XX:+UseTransparentHugePages");
        assertThat(flotilla("darwin24", command).orFail().lines())
                .contains(home + "/lib/*")
                .doesNotContain("-XX:+UseTransparentHugePages", "-XX:+IgnoreUnrecognizedVMOptions");
    }

    @Test
    void onlyLinuxLowersTheCompilersPriority() {
        assertThat(flotilla("linux-gnu", "start").orFail().lines())
                .contains("-Dflotilla.compiler.nice=10", "-XX:-UseDynamicNumberOfCompilerThreads");
        assertThat(flotilla("darwin24", "start").orFail().output()).doesNotContain("compiler.nice");
    }

    @Test
    void aClassArchiveServesOnlyTheJarsThatItWasMadeFrom() throws IOException {
        write("tools/release", "JAVA_VERSION=\"25.0.2\"\n");
        write("tools/bin/java", """
                #!/bin/sh
                for option; do
                  case $option in -XX:AOTCacheOutput=*) echo classes > "${option#*=}" ;; esac
                done
                echo "$@"
                """);
        write("lib/a.jar", "");
        flotilla("linux-gnu", "warm-up").orFail();
        assertThat(version()).contains("-XX:AOTCache=", "-Xlog:aot*=off");

        // As in a copy.
        Files.setLastModifiedTime(home.resolve("lib/a.jar"), FileTime.fromMillis(0));
        assertThat(version()).doesNotContain("-XX:AOTCache=");

        flotilla("linux-gnu", "warm-up").orFail();
        assertThat(version()).contains("-XX:AOTCache=");
    }

    @Test
    void warmUpReplacesTheArchiveOfAFirstStartOrSaysWhyNot() throws IOException {
        write("tools/release", "JAVA_VERSION=\"25.0.2\"\n");
        write("tools/bin/java", """
                #!/bin/sh
                if [ -e broken ]; then echo 'No space left on device'; exit 1; fi
                for option; do
                  case $option in
                    -XX:AOTCacheOutput=*) echo "$@" > "${option#*=}" ;;
                    -XX:AOTCache=*) cat "${option#*=}" ;;
                  esac
                done
                """);
        write("lib/a.jar", "");
        flotilla("linux-gnu", "start").orFail();

        write("broken", "");
        Command.Result failed = flotilla("linux-gnu", "warm-up");
        Files.delete(home.resolve("broken"));
        assertThat(failed.exit()).isOne();
        assertThat(failed.errors()).contains("No space left on device", "the training run failed");
        assertThat(version()).contains("warm-up", "-XX:-AOTRecordTraining").doesNotContain("--method-profiles");

        flotilla("linux-gnu", "warm-up").orFail();
        assertThat(flotilla("linux-gnu", "start").orFail().output())
                .contains("--method-profiles")
                .doesNotContain("-XX:-AOTRecordTraining");
    }

    @Test
    void onlyAFirstStartSaysThatItTrainsOnce() throws IOException {
        write("tools/release", "JAVA_VERSION=\"25.0.2\"\n");
        write("lib/a.jar", "");

        assertThat(flotilla("linux-gnu", "start").errors()).contains("Preparing", "(once)");
        assertThat(flotilla("linux-gnu", "warm-up").errors())
                .contains("Preparing")
                .doesNotContain("once");
    }

    @ParameterizedTest
    @ValueSource(strings = {"warm-up", "start"})
    void theFilesOfAKilledTrainingGoAndThoseOfARunningOneStay(String next) throws IOException {
        write("tools/release", "JAVA_VERSION=\"25.0.2\"\n");
        write("tools/bin/java", """
                #!/bin/sh
                for option; do
                  case $option in -XX:AOTCacheOutput=*) echo classes > "${option#*=}" ;; esac
                done
                if [ -e doomed ]; then rm doomed; kill -9 $PPID; fi
                """);
        write("lib/a.jar", "");
        flotilla("linux-gnu", "start").orFail();
        write("doomed", "");
        assertThat(flotilla("linux-gnu", "warm-up").exit()).isNotZero();
        assertThat(home.toFile().list()).anyMatch(name -> name.contains(".archive."));
        String running = "classes-1.archive." + ProcessHandle.current().pid();
        write(running + "/log", "");

        flotilla("linux-gnu", next).orFail();

        assertThat(home.toFile().list())
                .anyMatch(name -> name.endsWith(".archive"))
                .filteredOn(name -> name.contains(".archive."))
                .containsExactly(running);
    }

    @Test
    void aCheckoutBuildsOnceAndShowsItsProgress() throws IOException {
        checkoutWithMaven("""
                echo '[INFO] Building Flotilla: wire 1.0     [2/12]'
                for i in $(seq 150); do echo '[INFO] Downloaded from central: a.jar'; done
                mkdir -p broker/target/flotilla-1.0/flotilla-1.0/lib
                """);

        Command.Result first = flotilla("darwin24", "version").orFail();

        assertThat(first.errors())
                .containsSubsequence("(first use)", "[2/12] wire", "downloaded 100 files")
                .hasLineCount(3);
        assertThat(first.lines()).contains(home + "/broker/target/flotilla-1.0/flotilla-1.0/lib/*");
        assertThat(flotilla("darwin24", "version")).isEqualTo(new Command.Result(0, first.output(), ""));
    }

    @Test
    void aFailedBuildSaysWhyAndRunsNothing() throws IOException {
        checkoutWithMaven("echo '[ERROR] no network'; exit 1");

        Command.Result result = flotilla("darwin24", "version");

        assertThat(result.exit()).isOne();
        assertThat(result.errors()).contains("no network", "build.log");
        assertThat(result.output()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void tellsAScriptAtATerminalFromATypedCommand() {
        String script = "-Dflotilla.terminal.script=true";
        assertThat(atTerminal("bin/flotilla version; true")).contains(script);
        // Job control, as in an interactive shell.
        assertThat(atTerminal("set -m; bin/flotilla version & wait")).contains(script);
        assertThat(atTerminal("set -m; bin/flotilla version; true"))
                .contains("terminal.stdout")
                .doesNotContain(script);
        // The shell replaces itself with its last command: under `docker exec -it`, and under `ssh -t`.
        assertThat(atTerminal("SSH_TTY=/dev/null exec bin/flotilla version")).doesNotContain(script);
        assertThat(atTerminal("SSH_TTY=$(tty) exec bin/flotilla version")).contains(script);
        assertThat(atTerminal("set -m; SSH_TTY=$(tty) bin/flotilla version; true"))
                .doesNotContain(script);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void nativeLibrariesGoToACacheIfTheTemporaryDirectoryCannotHoldThem() {
        String unusable = "JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=missing";
        String cache = "-Djava.io.tmpdir=" + home + "/cache/flotilla-tmp";
        assertThat(version(unusable, "CACHE_DIRECTORY=" + home + "/cache")).contains(cache);
        assertThat(version(unusable, "XDG_CACHE_HOME=" + home + "/cache")).contains(cache);
        assertThat(version("JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=lib", "XDG_CACHE_HOME=" + home + "/cache"))
                .doesNotContain("java.io.tmpdir");
        assertThat(version(unusable)).doesNotContain("java.io.tmpdir");
    }

    private String version(String... variables) {
        return Command.of("env", "-i", "PATH=" + home.resolve("tools/bin") + ":" + System.getenv("PATH"))
                .and(variables)
                .and("bin/flotilla", "version")
                .in(home)
                .run()
                .orFail()
                .output();
    }

    private String atTerminal(String line) {
        String path = "PATH=" + home.resolve("tools/bin") + ":" + System.getenv("PATH");
        return Command.of("env", "-i", path, "SHELL=/bin/bash", "script", "-qec", line, "/dev/null")
                .in(home)
                .run()
                .orFail()
                .output();
    }

    private void checkoutWithMaven(String script) throws IOException {
        write("bin/build", Files.readString(Path.of("../bin/build")));
        write("pom.xml", "  <version>1.0</version>\n");
        write("broker/pom.xml", "");
        write("tools/bin/mvn", "#!/bin/sh\n" + script);
    }

    private Command.Result flotilla(String system, String command) {
        String path = "PATH=" + home.resolve("tools/bin") + ":" + System.getenv("PATH");
        return Command.of("env", "-i", path, "OSTYPE=" + system, "bin/flotilla", command)
                .in(home)
                .run();
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }
}
