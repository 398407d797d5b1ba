package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.Losses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What is made of a real disk that has no room for another name: a small one in memory, which only a process of its own sees. */
@Timeout(60)
class FullDiskTest {
    /**
     * A file of the lower layer is copied when it is renamed, and when it is removed something is put in its place, so both take room
     * on this disk, as they may on others.
     */
    private static final String MOUNT = """
            set -e
            mount -t tmpfs -o nr_inodes=64 none "$0"
            cd "$0"
            mkdir lower upper work merged
            touch lower/file
            mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work none merged
            exec "$@"
            """;

    @TempDir
    private Path directory;

    private Process start(String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("/usr/bin/env", "unshare", "--map-root-user", "--mount"));
        words.addAll(List.of("/bin/sh", "-c", MOUNT, directory.toString()));
        words.addAll(List.of(command));
        return new ProcessBuilder(words).redirectErrorStream(true).start();
    }

    @Test
    void noRoomForANameIsWaitedFor() throws Exception {
        assumeTrue(
                start("true").waitFor() == 0, "needs `unshare`, and to be allowed user namespaces and mounts in them");
        Process process = start(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                OnAFullDisk.class.getName(),
                directory.toString());
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.lines().filter(line -> line.startsWith("result: ")))
                .as(output)
                .containsExactly(
                        "result: make a directory NoSpaceException",
                        "result: rename NoSpaceException",
                        "result: delete NoSpaceException",
                        "result: make a log NoSpaceException",
                        "result: make a log with room done",
                        "result: failure null");
    }

    /** The process. */
    static final class OnAFullDisk {
        private interface Attempt {
            void run() throws IOException;
        }

        public static void main(String[] arguments) throws IOException {
            Path disk = Path.of(arguments[0]);
            FileSystem files = new JdkFileSystem();
            LogDirectory directory = LogDirectory.open(files, disk.resolve("logs"), LogFixture.IDENTITY, Runnable::run);
            Attempt makeLog =
                    () -> directory.logs().open(LogFixture.ID, new byte[0], LogConfig.DEFAULT, 0, Losses.FETCHED);
            List<Path> fillers = fill(files, disk);
            attempt("make a directory", () -> files.createDirectories(disk.resolve("directory")));
            Path file = disk.resolve("merged/file");
            attempt("rename", () -> files.rename(file, file.resolveSibling("renamed")));
            attempt("delete", () -> files.delete(file));
            attempt("make a log", makeLog);
            for (Path filler : fillers) {
                files.delete(filler);
            }
            attempt("make a log with room", makeLog);
            System.out.println("result: failure " + directory.failure());
        }

        private static List<Path> fill(FileSystem files, Path disk) throws IOException {
            List<Path> fillers = new ArrayList<>();
            while (true) {
                Path filler = disk.resolve("filler" + fillers.size());
                try {
                    files.open(filler, FileSystem.Access.WRITE).close();
                } catch (NoSpaceException e) {
                    return fillers;
                }
                fillers.add(filler);
            }
        }

        private static void attempt(String what, Attempt attempt) {
            String result = "done";
            try {
                attempt.run();
            } catch (IOException e) {
                result = e.getClass().getSimpleName();
            }
            System.out.println("result: " + what + " " + result);
        }
    }
}
