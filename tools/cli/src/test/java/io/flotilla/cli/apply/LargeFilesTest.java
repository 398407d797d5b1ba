package io.flotilla.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads large files in a process with the heap that the launcher gives a command. */
@Tag("ci")
class LargeFilesTest {
    @TempDir
    Path dir;

    @Test
    void aFileOfTheLargestSizeIsReadToItsEnd() throws Exception {
        String acls = IntStream.range(0, 199_999)
                .mapToObj("  - {principal: \"User:app-%1$d\", topic: sales.orders-%1$d, allow: [read]}\n"::formatted)
                .collect(Collectors.joining());
        assertThat(apply("acls:\n" + acls + "  - {principal: \"User:last\", topik: a}\n"))
                .contains("big.yaml:200001: unknown key 'topik'");
    }

    @Test
    void millionsOfTinyValuesAreRefusedWithALimit() throws Exception {
        assertThat(apply("acls: [" + "a,".repeat(1_900_000) + "]")).contains("at most 200000 entries");
        assertThat(apply("acls: [" + "[],".repeat(5_000_000) + "]")).contains("more than 2000000 values");
    }

    private String apply(String yaml) throws IOException, InterruptedException {
        Path file = Files.writeString(dir.resolve("big.yaml"), yaml);
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Flotilla.class.getName(),
                        "apply",
                        file.toString(),
                        "--bootstrap",
                        "127.0.0.1:1")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isOne();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
