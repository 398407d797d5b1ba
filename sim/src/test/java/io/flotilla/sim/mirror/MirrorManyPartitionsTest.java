package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.AlterMirrorRequest;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the partitions of a link share a slow line. */
class MirrorManyPartitionsTest extends MirrorScenario {
    private static final int PARTITIONS = 60;

    MirrorManyPartitionsTest() {
        super(Map.of("mirror.link.old.fetch.max.bytes", "10000"));
    }

    @BeforeEach
    void start() {
        cluster.start(3);
        startOld();
        create(OLD, "archive", PARTITIONS);
        create(OLD, "t");
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("old")
                        .action(CREATE)
                        .topics("archive|t")
                        .build());
        lagMs("first");
        cluster.run(3_000);
    }

    private void limitLine(long bytesPerSecond) {
        STANDBY.forEach(
                id -> cluster.network.setLink("10.0.0." + OLD, "10.0.0." + id, 20 * SimWorld.MILLIS, bytesPerSecond));
    }

    private long copied(String partition) {
        return STANDBY.stream()
                .map(id -> replica(id, partition))
                .filter(Objects::nonNull)
                .mapToLong(replica -> replica.highWatermark())
                .max()
                .orElse(0);
    }

    private long lagMs(String value) {
        long offset = produce(OLD, plain(value)).baseOffset();
        assertThat(offset).isNotNegative();
        long startNanos = cluster.world.now();
        while (copied("t-0") <= offset && cluster.world.now() - startNanos < 20 * SimWorld.SECOND) {
            cluster.run(10);
        }
        return (cluster.world.now() - startNanos) / SimWorld.MILLIS;
    }

    @Test
    void aBacklogStarvesNeitherAnotherTopicNorItsOwnPartitions() {
        limitLine(100_000);
        // The first partitions stay idle.
        for (int partition = 6; partition < PARTITIONS; partition++) {
            for (int i = 0; i < 5; i++) {
                produce(OLD, "archive", partition, plain("x".repeat(5_000)));
            }
        }
        for (int i = 0; i < 12; i++) {
            assertThat(lagMs("x".repeat(i * 600))).isLessThan(700);
        }
        cluster.run(1_500);
        assertThat(IntStream.range(6, PARTITIONS).mapToLong(partition -> copied("archive-" + partition)))
                .allMatch(records -> records > 0)
                .anyMatch(records -> records < 5);
    }

    /** A fetch that names a broker's 20 partitions would take over half a second. */
    @Test
    void idlePartitionsTakeNoBandwidthAlsoAfterTheSourceHasLostItsSessions() {
        cluster.broker(OLD).kill();
        cluster.broker(OLD).start();
        cluster.run(8_000);
        limitLine(2_000);
        long[] lags = IntStream.range(0, 9).mapToLong(i -> lagMs("a")).sorted().toArray();
        assertThat(lags[4]).isLessThan(300);
    }
}
