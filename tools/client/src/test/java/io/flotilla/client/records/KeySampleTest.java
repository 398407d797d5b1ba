package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class KeySampleTest {
    private final Map<Integer, List<byte[]>> keys = new HashMap<>();
    private int written;

    private void write(int count, Partitioning partitioning, int partitions) {
        for (int i = 0; i < count; i++) {
            byte[] key = ("user-" + written++).getBytes(UTF_8);
            keys.computeIfAbsent(
                            new Partitioner(partitioning, partitions, 0).partition(key), first -> new ArrayList<>())
                    .add(key);
        }
    }

    private String warning(Partitioning used) {
        return new KeySample("t", 6, keys).warning(used, "use").orElse("");
    }

    private Partitioning evident() {
        return new KeySample("t", 6, keys).partitioning(() -> KeySample.EMPTY);
    }

    @Test
    void librdkafkaNeedsEnoughKeysAndNoOlderOnesOfJava() {
        write(3, Partitioning.LIBRDKAFKA, 6);
        assertThat(evident()).isEqualTo(Partitioning.JAVA);
        assertThat(warning(Partitioning.JAVA)).endsWith("use librdkafka");

        write(30, Partitioning.LIBRDKAFKA, 6);
        KeySample newest = new KeySample("t", 6, keys);
        assertThat(newest.partitioning(() -> newest)).isEqualTo(Partitioning.LIBRDKAFKA);

        keys.clear();
        write(30, Partitioning.JAVA, 6);
        assertThat(newest.partitioning(() -> new KeySample("t", 6, keys))).isEqualTo(Partitioning.JAVA);
    }

    @Test
    void librdkafkaTakesTheUnsignedCrcAndSpreadsEmptyKeys() {
        // The check value of CRC-32 has its highest bit set.
        assertThat(new Partitioner(Partitioning.LIBRDKAFKA, 1_000, 0).partition("123456789".getBytes(UTF_8)))
                .isEqualTo(0xCBF43926L % 1_000);
        assertThat(new Partitioner(Partitioning.LIBRDKAFKA, 6, 5).partition(new byte[0]))
                .isEqualTo(5);
        assertThat(new Partitioner(Partitioning.LIBRDKAFKA, 6, 5).partition(null))
                .isEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource(Partitioning.class)
    void followsThePartitionerOfMostKeysAndWarnsOfTheOther(Partitioning used) {
        assertThat(evident()).isEqualTo(Partitioning.JAVA);
        assertThat(warning(used)).isEmpty();
        write(30, used, 6);
        assertThat(evident()).isEqualTo(used);
        assertThat(warning(used)).isEmpty();
        write(90, used.other(), 6);
        assertThat(evident()).isEqualTo(used.other());
        assertThat(warning(used)).contains("of 120 sampled keys").endsWith("use " + used.other());
    }

    @ParameterizedTest
    @CsvSource({"JAVA, 1, 0", "JAVA, 3, 20", "JAVA, 4, 0", "LIBRDKAFKA, 1, 20", "LIBRDKAFKA, 3, 0", "LIBRDKAFKA, 4, 20"
    })
    void findsThePartitionerAlsoAfterPartitionsWereAdded(Partitioning used, int earlier, int newer) {
        write(60, used, earlier);
        write(newer, used, 6);
        assertThat(evident()).isEqualTo(used);
        assertThat(warning(used)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            INT64  | %d             | STRING | 42       | key '42' is text, but the newest keys of topic t are 8 bytes of binary
            INT64  | %d             | STRING | 12345678 | use int64 or double
            INT64  | %d             | INT32  | 42       | key 42 is of type int32
            INT32  | -%d            | INT64  | 42       | use int32 or float
            INT16  | %d             | STRING | 42       | use int16
            STRING | %d             | INT64  | 42       | are text, so its tombstone deletes none of them; use string
            HEX    | 0000000007%04d | STRING | 42       | encode it with their schema
            UUID   | 0000000a-0000-0000-0000-%012d | STRING | 0000000A-0000-0000-0000-000000000042 | use uuid
            INT64  | %d             | INT64  | -7       |
            INT32  | %d             | INT32  | 1633837924 |
            STRING | %04d           | STRING | Zoë      |
            HEX    | 0000000007%06d | HEX    | 000000000702 |
            UUID   | 0000000a-0000-0000-0000-%012d | STRING | 0000000b-0000-0000-0000-000000000042 |
            """)
    void warnsOnlyOfAKeyThatIsUnlikeTheOthers(
            RecordType usual, String pattern, RecordType type, String key, String warning) {
        List<byte[]> sampled = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            sampled.add(usual.encode(pattern.formatted(i)));
        }
        // An earlier mistake does not hide the next one.
        sampled.add("odd".getBytes(UTF_8));

        Optional<String> found =
                new KeySample("t", 1, Map.of(0, sampled)).typeWarning(type.encode(key), type, true, "use");

        if (warning == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found.orElseThrow()).contains(warning);
        }
    }

    @Test
    void anyKeyFitsATopicWithoutKeysOrWithMixedOnes() {
        byte[] number = RecordType.INT64.encode("1");
        KeySample mixed = new KeySample("t", 1, Map.of(0, List.of(number, "a".getBytes(UTF_8))));
        for (KeySample sample : List.of(KeySample.EMPTY, mixed)) {
            assertThat(sample.typeWarning(new byte[4], RecordType.INT32, true, "use"))
                    .isEmpty();
        }
    }
}
