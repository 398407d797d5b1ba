package io.flotilla.broker.config;

import static io.flotilla.broker.config.properties.BrokerProperties.MAX_CONNECTIONS;
import static io.flotilla.broker.config.properties.BrokerProperties.NUM_IO_THREADS;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.memory.MemoryPlan;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The defaults that grow with the machine or the cluster. */
class MachineTest {
    private static final Machine LARGE = new Machine(32, 8L << 30, 131_072);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # machine           | cores | heap MiB | direct MiB | open files | directories | connections | threads | loops
            tiny                |     1 |       64 |         64 |       1024 |           1 |       10000 |      16 |     1
            tiny on a big host  |    32 |       64 |         64 |    1048576 |           1 |       10000 |      16 |     8
            small               |     4 |      512 |        512 |     131072 |           1 |       10000 |      16 |     2
            medium              |     8 |     2048 |       2048 |     131072 |           1 |       16384 |      16 |     4
            16 cores            |    16 |     4096 |       4096 |     131072 |           1 |       32768 |      32 |     4
            large               |    32 |     8192 |       8192 |     131072 |           1 |       47952 |      64 |     8
            eight disks         |    32 |     8192 |       8192 |     131072 |           8 |       39552 |      16 |     8
            few descriptors     |    32 |     8192 |       8192 |       4096 |           8 |       10000 |      16 |     8
            little direct       |    32 |     8192 |        512 |     131072 |           1 |       10000 |      32 |     8
            huge                |   128 |    32768 |      32768 |    1048576 |           2 |      262144 |      64 |    32
            """)
    void theMachineDecides(
            String name,
            int cores,
            long heapMib,
            long directMib,
            long openFiles,
            int directories,
            int connections,
            int threads,
            int loops) {
        String dirs = IntStream.range(0, directories).mapToObj(i -> "/d" + i).collect(joining(","));
        Machine machine = Machine.of(cores, new MemoryPlan(heapMib << 20, directMib << 20, () -> 0), openFiles);

        BrokerConfig config =
                BrokerConfig.of(Map.of("node.id", "1", "log.dirs", dirs)).on(machine);

        assertThat(config.get(MAX_CONNECTIONS)).isEqualTo(connections);
        assertThat(config.get(NUM_IO_THREADS)).isEqualTo(threads);
        assertThat(Machine.eventLoops(cores)).isEqualTo(loops);
        assertThat(config.derivedDefaults())
                .containsEntry("max.connections", String.valueOf(connections))
                .containsEntry("num.io.threads", String.valueOf(threads));
    }

    @ParameterizedTest
    @CsvSource({"0, 20", "3, 20", "9, 45", "30, 150", "500, 1000"})
    void theClusterDecidesTheMoves(int brokers, int moves) {
        assertThat(BalanceProperties.defaultMoves(brokers)).isEqualTo(moves);
    }

    @Test
    void explicitSettingsHoldEvenIfTheyEqualTheMinimum() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                        "node.id", "1", "max.connections", "10000", "num.io.threads", "2", "num.network.threads", "16"))
                .on(LARGE);

        assertThat(config.get(MAX_CONNECTIONS)).isEqualTo(10_000);
        assertThat(config.get(NUM_IO_THREADS)).isEqualTo(2);
        assertThat(config.eventLoops()).isEqualTo(16);
    }

    @Test
    void connectionsLeaveTheDescriptorsThatSegmentsAreGiven() {
        BrokerConfig config = BrokerConfig.of(Map.of("node.id", "1", "log.max.open.segments", "100000"));

        assertThat(config.on(LARGE).get(MAX_CONNECTIONS)).isEqualTo(22_104);
    }

    @Test
    void withoutALimitOfOpenFilesTheMemoryDecides() {
        BrokerConfig config = BrokerConfig.of(Map.of("node.id", "1")).on(new Machine(32, 8L << 30, Long.MAX_VALUE));

        assertThat(config.get(MAX_CONNECTIONS)).isEqualTo(65_536);
    }
}
