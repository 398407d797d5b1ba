package io.flotilla.cli.group;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of offsets as Kafka's tool writes them, and as spreadsheets save them. */
class OffsetFileTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final Map<TopicPartition, Long> OFFSETS =
            Map.of(FIRST, 1_234_567L, new TopicPartition("orders", 1), 5L);

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders,0,1234567\norders,1,5\n\n",
                "billing,orders,0,1234567\nother,orders,0,9\nbilling,orders,1,5",
                "\ufeff\"orders\",\"0\",\"1,234,567\"\r\n,,\r\n\"orders\",\"1\",\"5\"\r\n",
                "sep=;\norders;0;1.234.567,00;;\norders;1;5,0;;\n",
                "orders\t0\t1\u00a0234\u00a0567\rorders\t1\t5\r",
                ",orders, 0, 1234567.0\n,orders, 1, 5\n,orders, 1, 5\n",
                "TOPIC,PARTITION,OFFSET,NEW OFFSET\norders,0,9,1234567\norders,1,-,5\n",
                "GROUP;TOPIC;PARTITION;NEW-OFFSET;OFFSET\nbilling;orders;0;1234567;9\nbilling;orders;1;5;9\n",
                "Before the upgrade,,,\n\nOffset,Note,Topic,Partition\n1234567,\"a, b\",orders,0\n5,,orders,1\n"
            })
    void readsEveryClearSpelling(String text) throws IOException {
        assertThat(read(text).offsets("billing")).isEqualTo(OFFSETS);
        assertThatThrownBy(() -> OffsetFile.read(Files.writeString(dir.resolve("wide.csv"), text, UTF_16)))
                .hasMessageContaining("save the file as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders,0,1.23E+11             | :1: the offset '1.23E+11' is not a whole number
            orders;0;5.000                | :1: the offset '5.000' may have decimals or thousands
            orders,0,5.5                  | :1: the offset '5.5' is not a whole number
            orders,0,-1                   | :1: the offset '-1' is not a whole number
            orders,4294967296,1           | :1: the partition '4294967296' is above 2147483647
            orders,0,1/orders,1,1,234     | :2: the line has more cells than the first
            orders,0,1/orders,1,          | :2: the offset is missing
            g,orders,0,1/,orders,1,1      | :2: the group is missing
            orders,0,1/orders,0,2         | :2: orders-0 has the offsets 1 and 2
            orders 0 1/orders,1,2         | :1: 'orders 0 1' is neither an offset
            topic,partition,offset,Offset | :1: two columns have offsets
            topic,partition,offset,newOffset/orders,0,9, | :2: the offset is missing
            topic,partition,offset        | has no offsets
            """)
    void refusesWhatIsUnclearAndNamesTheLine(String lines, String message) {
        assertThatThrownBy(() -> read(lines.replace('/', '\n'))).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "say \"hi\"", " padded ", "a;1;2", "größe", "topic"})
    void readsTheGroupIdsThatItWrites(String id) throws IOException {
        OffsetFile file = read(new OffsetFile.Row(id, FIRST, 7).csv());

        assertThat(file.groups()).containsExactly(id);
        assertThat(file.offsets(id)).isEqualTo(Map.of(FIRST, 7L));
    }

    @Test
    void givesNoGroupTheOffsetsOfAnother() {
        assertThatThrownBy(() -> read("other,orders,0,1").offsets("billing"))
                .hasMessageContaining("no offsets of group billing");
        assertThatThrownBy(() -> read("orders,0,1").groups()).hasMessageContaining("names no group");
    }

    private OffsetFile read(String text) throws IOException {
        return OffsetFile.read(Files.writeString(dir.resolve("offsets.csv"), text));
    }
}
