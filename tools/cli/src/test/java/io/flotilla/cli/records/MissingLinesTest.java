package io.flotilla.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MissingLinesTest {
    @Test
    void namesRanges() {
        assertThat(MissingLines.describe(new long[] {3, 5, 6, 9, 10}, new long[] {1, 2}, 10))
                .isEqualTo("sent without an answer, so possibly written: lines 1-2\n"
                        + "not written: lines 3, 5-6, 9 to the end");
    }

    @Test
    void aLongListGoesIntoAFile() throws IOException {
        String text =
                MissingLines.describe(LongStream.range(1, 1_000).map(i -> 2 * i).toArray(), new long[0], 2_000);
        assertThat(text).startsWith("the first line that may be missing is 2; ");
        Path file = Path.of(text.replaceAll(".*; (.*) lists.*", "$1"));
        assertThat(file).content().startsWith("not written: lines 2, 4,").endsWith("1998, 2001 to the end\n");
        Files.delete(file);
    }
}
