package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.monitor.DiskTrends;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.wire.frame.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Followers on disks of unequal size keep their reserve, and deletions reach them. */
class FullFollowersTest {
    private static final Path DATA = Path.of("/data");
    private static final int BATCH_BYTES = 40_000;
    private static final long RESERVE = 20 * BATCH_BYTES;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("segment.bytes", "200000", "file.delete.delay.ms", "0"));

    private int leader;
    private int small;
    private int other;

    @BeforeEach
    void findRoles() {
        leader = cluster.awaitLeader();
        small = leader % 3 + 1;
        other = small % 3 + 1;
    }

    @Test
    void theOthersGoOnWithoutAFullFollowerWhichCatchesUpOnceItHasSpace() throws IOException {
        leaveBatches(small, 5);
        assertThat(produce(40)).isEqualTo(40);
        assertKeepsReserve(small);
        assertThat(cluster.replica(leader).group().core().isCaughtUp(small)).isFalse();

        leaveBatches(small, 100);
        cluster.awaitEqualReplicas();
    }

    @Test
    void aFullMajorityRefusesRecordsUntilATrimFreesSpace() throws IOException {
        leaveBatches(small, 10);
        leaveBatches(other, 30);
        assertThat(produce(60)).isBetween(25, 32);
        assertKeepsReserve(small);
        assertKeepsReserve(other);
        var ownBatch = cluster.replica(leader).append(Batches.of("like a transaction's marker"));
        cluster.await(ownBatch::isDone);

        trim(ownBatch.join() + 1);
        assertThat(produce(3)).isEqualTo(3);
        cluster.awaitEqualReplicas();
    }

    @Test
    void aLogStartBehindWithheldRecordsFreesSpace() throws IOException {
        leaveBatches(small, 20);
        produce(25);
        assertThat(cluster.replica(small).highWatermark()).isBetween(17L, 22L);

        trim(16);
        cluster.awaitEqualReplicas();
    }

    @Test
    void aFullFollowerThatTheMajorityNeedsCatchesUpWithinHalfOfItsReserve() throws IOException {
        leaveBatches(small, 10);
        produce(15);
        cluster.kill(other);
        cluster.loop.advance(3_000);
        assertThat(produce(1)).isZero();

        trim(15);
        assertThat(produce(1)).isOne();
    }

    @Test
    void theTrendNamesTheTopicThatUsesTheSpace() throws IOException {
        leaveBatches(small, 100);
        DiskTrends trends = new DiskTrends(cluster.broker(small).replicas(), cluster.loop, RESERVE);
        trends.tick();
        produce(20);
        cluster.loop.advance(10_000);
        upkeep(small);

        var trend = trends.describe().get(0);
        assertThat(trend.topics().get(0).name()).isEqualTo(TestCluster.TOPIC);
        assertThat(trend.topics().get(0).bytes() / BATCH_BYTES).isEqualTo(20);
        assertThat(trend.usedBytes() / BATCH_BYTES).isEqualTo(20);
        assertThat(trend.spareBytes()).isEqualTo(cluster.broker(small).files.freeSpace(DATA) - RESERVE);
    }

    private void leaveBatches(int broker, int batches) throws IOException {
        MemoryFileSystem files = cluster.broker(broker).files;
        files.setCapacity(files.totalSpace(DATA) - files.freeSpace(DATA) + RESERVE + (long) batches * BATCH_BYTES);
        upkeep(broker);
    }

    private void upkeep(int broker) throws IOException {
        if (cluster.broker(broker).isRunning()) {
            cluster.broker(broker).directory("/data").upkeep(RESERVE);
        }
    }

    /** Returns how many batches the leader took. No broker measures its disk meanwhile. */
    private int produce(int batches) {
        for (int i = 0; i < batches; i++) {
            ProduceResult result = cluster.produce(leader, Batches.of("x".repeat(BATCH_BYTES)));
            cluster.loop.advance(100);
            if (result.error() != ErrorCode.NONE) {
                assertThat(result.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
                return i;
            }
        }
        return batches;
    }

    private void trim(long offset) throws IOException {
        assertThat(cluster.deleteRecords(leader, offset).error()).isEqualTo(ErrorCode.NONE);
        cluster.loop.advance(1_000);
        upkeep(small);
        upkeep(other);
        cluster.loop.advance(1_000);
    }

    private void assertKeepsReserve(int broker) {
        cluster.loop.advance(3_000);
        assertThat(cluster.broker(broker).files.freeSpace(DATA)).isGreaterThan(RESERVE - 2 * BATCH_BYTES);
    }
}
