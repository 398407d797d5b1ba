package io.flotilla.client.usage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyTallyTest {
    private final KeyTally tally = new KeyTally();

    @Test
    void weighsAKeyByItsPartitionsShareAndNotByTheSample() {
        add(0, "hot".getBytes(UTF_8), 5);
        add(0, "warm".getBytes(UTF_8), 4);
        tally.add(0, null, List.of());
        add(1, "cold".getBytes(UTF_8), 100);

        FrequentKeys sample = tally.result("orders", Map.of(0, 0.875, 1, 0.125), Decoder.NONE);

        assertThat(sample.keys()).extracting(FrequentKeys.Key::text).containsExactly("hot", "warm", "cold");
        assertThat(sample.keys().get(0).share()).isEqualTo(0.4375);
        assertThat(List.of(sample.records(), sample.withoutKey())).containsExactly(110L, 1L);
    }

    @Test
    void writesBinaryKeysAsHexWithWhatTheyMayBe() {
        add(0, HexFormat.of().parseHex("000000000000002a"), 5);
        add(0, HexFormat.of().parseHex("00000000070661626364"), 4);
        add(0, HexFormat.of().parseHex("fffe"), 3);
        add(0, "a\033[2J".getBytes(UTF_8), 2);
        add(0, new byte[0], 1);

        assertThat(labels(Decoder.NONE))
                .containsExactly(
                        "0x000000000000002a (42 as int64)",
                        "0x00000000070661626364 (probably schema 7)",
                        "0xfffe",
                        "0x611b5b324a",
                        "\"\"");
    }

    @Test
    void decodesOnlyKeysThatNameASchema() {
        add(0, HexFormat.of().parseHex("00000000070661626364"), 2);
        add(0, "plain".getBytes(UTF_8), 1);

        assertThat(labels((topic, isKey, bytes, headers) -> new Decoded("7", null, 0, "{\"id\":1}", null)))
                .containsExactly("{\"id\":1}", "plain");
    }

    @Test
    void tellsLongKeysApartByTheirEnds() {
        add(0, ("€".repeat(2_000) + "a").getBytes(UTF_8), 2);
        add(0, ("€".repeat(2_000) + "b").getBytes(UTF_8), 1);

        assertThat(labels(Decoder.NONE)).containsExactly("€".repeat(100) + "…", "€".repeat(100) + "…");
    }

    private void add(int partition, byte[] key, int times) {
        for (int i = 0; i < times; i++) {
            tally.add(partition, Unpooled.wrappedBuffer(key), List.of());
        }
    }

    private List<String> labels(Decoder decoder) {
        return tally.result("orders", Map.of(0, 1.0), decoder).keys().stream()
                .map(FrequentKeys.Key::label)
                .toList();
    }
}
