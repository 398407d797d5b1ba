package io.flotilla.itests.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import io.flotilla.itests.harness.Cli;
import io.flotilla.testkit.FlotillaCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flotilla produce} loses a leader while it has requests in flight. */
@Tag("full")
class ProduceFailoverTest {
    private static final int KEYS = 7;

    @Test
    void everyLineArrivesOnceAndInOrder() {
        List<String> lines = IntStream.range(0, 16_000)
                .mapToObj(i -> i % KEYS + ":" + i + " " + "x".repeat(1_000))
                .toList();
        byte[] text = String.join("\n", lines).getBytes(UTF_8);
        try (FlotillaCluster cluster =
                FlotillaCluster.builder().brokers(3).topic("t", 3).start()) {
            InputStream input = new ByteArrayInputStream(text) {
                private boolean killed;

                @Override
                public synchronized int read(byte[] into, int offset, int length) {
                    if (!killed && pos > text.length / 2) {
                        killed = true;
                        cluster.kill(cluster.leader("t", 0));
                    }
                    return super.read(into, offset, length);
                }
            };
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            String[] produce = {"produce", "t", "-k", ":", "-b", cluster.bootstrapServers()};
            assertThat(Flotilla.run(input, OutputStream.nullOutputStream(), err, produce))
                    .as(() -> err.toString(UTF_8))
                    .isZero();

            String read = new Cli(cluster.bootstrapServers(), "").out("consume t --from-beginning -e -f %k:%s\\n");
            assertThat(numbersByKey(read.lines().toList())).isEqualTo(numbersByKey(lines));
        }
    }

    private static Map<Character, List<String>> numbersByKey(List<String> lines) {
        return lines.stream()
                .collect(Collectors.groupingBy(
                        line -> line.charAt(0),
                        Collectors.mapping(line -> line.substring(2, line.indexOf(' ')), Collectors.toList())));
    }
}
