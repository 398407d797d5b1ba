package io.flotilla.itests.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Bench;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code flotilla bench iceberg} at its smallest size. */
@Tag("full")
final class IcebergBenchTest {
    @Test
    void brokersAndTheSinkCopyEveryRecord(@TempDir Path directory) throws IOException {
        SeaweedFs.assumeInstalled();
        Bench.prepare("iceberg-sink");
        Path page = directory.resolve("page.md");

        Command.Result result = Bench.run("iceberg", "--scale", "0.01", "--heap", "512m", "--docs", page.toString());

        // The topic starts with 46,000 records, and each further steady load adds 6,000.
        assertThat(result.orFail().output())
                .containsPattern("rows +52000 +64000\n")
                .contains("take no ratio");
        assertThat(page).content().contains("| figure | brokers | Connect sink |\n", "take no ratio");
    }
}
