package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs {@code flotilla cluster test} as an operator would, and ends it as Ctrl-C does. */
public final class ClusterTestLoad implements Load {
    private static final String LONGER_THAN_ANY_RUN = "43200";

    private final Process process;
    private final Path verdict;

    /** Writes slowly, to tiered topics. */
    public ClusterTestLoad(Login app, Path directory) throws IOException {
        this(
                app.bootstrap(),
                directory,
                List.of(
                        "--command-config=" + app.file(),
                        "--prefix=app-test-",
                        "--rate=20",
                        "--partitions=2",
                        "--config=remote.storage.enable=true",
                        "--config=local.retention.bytes=256KiB"));
    }

    public ClusterTestLoad(String bootstrap, Path directory, List<String> options) throws IOException {
        verdict = directory.resolve("cluster-test.out");
        Path progress = directory.resolve("cluster-test.log");
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(
                List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", Release.PRESENT.classPath()));
        words.addAll(List.of("io.flotilla.broker.cli.Flotilla", "cluster", "test", "--minutes", LONGER_THAN_ANY_RUN));
        words.addAll(List.of("--bootstrap", bootstrap));
        words.addAll(options);
        process = new ProcessBuilder(words)
                .redirectOutput(verdict.toFile())
                .redirectError(progress.toFile())
                .start();
        Await.until(
                PATIENCE,
                () -> "it writes; see " + progress,
                () -> !process.isAlive() || Files.readString(progress).contains("Inject your faults"));
        assertThat(process.isAlive()).as(Files.readString(progress)).isTrue();
    }

    /** It records outages itself, so it only has to be running. */
    @Override
    public long progress() {
        return process.isAlive() ? System.nanoTime() : Long.MIN_VALUE;
    }

    @Override
    public String finish() throws Exception {
        process.destroy();
        assertThat(process.waitFor(3 * PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("it ends")
                .isTrue();
        List<String> lines = Files.readAllLines(verdict);
        assertThat(process.exitValue()).as(String.join("\n", lines)).isZero();
        return String.join(
                        "; ",
                        lines.stream()
                                .takeWhile(line -> !line.isBlank())
                                .limit(7)
                                .toList())
                .replaceAll(" +", " ");
    }
}
