package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    private String warning(Partitioning used, boolean tombstone) {
        return new KeySample("t", 6, keys).warning(used, tombstone, "use").orElse("");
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
    void namesTheOtherPartitionerOnlyIfThatWroteKeys(Partitioning used) {
        assertThat(warning(used, true)).isEmpty();
        write(60, used, 6);
        assertThat(warning(used, true)).isEmpty();
        write(30, used.other(), 6);
        assertThat(warning(used, false)).contains("of 90 sampled keys").endsWith("use " + used.other());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4})
    void addedPartitionsConcernOnlyTombstones(int earlier) {
        write(60, Partitioning.JAVA, earlier);
        write(20, Partitioning.JAVA, 6);
        assertThat(warning(Partitioning.JAVA, false)).isEmpty();
        assertThat(warning(Partitioning.JAVA, true))
                .contains("fewer partitions")
                .doesNotContain("librdkafka");
    }

    @Test
    void findsTheOtherPartitionerAlsoAfterPartitionsWereAdded() {
        write(60, Partitioning.LIBRDKAFKA, 4);
        assertThat(warning(Partitioning.JAVA, false)).contains("use librdkafka", "fewer partitions");
    }
}
