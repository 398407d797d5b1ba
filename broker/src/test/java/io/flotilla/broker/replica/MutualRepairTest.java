package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.recovery.UnopenedLog;
import io.flotilla.log.segment.SegmentFiles;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicas whose logs are all too corrupt to open repair each other. */
class MutualRepairTest extends RecoveryFixture {
    private static final Path SEGMENT = SegmentFiles.log(LOG, 0);
    private static final int IN_RECORDS = 65;

    private final List<String> records = new ArrayList<>();
    /** Where each record's batch begins. */
    private final List<Integer> positions = new ArrayList<>();

    @BeforeEach
    void write() throws IOException {
        // Its replay would undo the corruption.
        cluster.brokersRunning(true)
                .forEach(id -> cluster.broker(id).directory("/data").setRedoBytes(0));
        int leader = cluster.awaitLeader();
        for (int i = 0; i < 12; i++) {
            positions.add(segment(leader).length);
            records.add(cluster.produce(leader, Batches.of("r" + i)).baseOffset() + ":r" + i);
            cluster.awaitEqualReplicas();
        }
    }

    /** The flips hit a batch's offset, length, term, magic, CRC, offset delta and records. */
    static Stream<Arguments> marksAndBytes() {
        return Stream.of(0, 1, 3)
                .flatMap(marks -> Stream.of(7, 11, 15, 16, 18, 26, IN_RECORDS).map(at -> Arguments.of(marks, at)));
    }

    @ParameterizedTest
    @MethodSource("marksAndBytes")
    void replicasWithSeveralCorruptBatchesEachLoseNothing(int brokersWithCommitMark, int at) throws IOException {
        byte[] intact = segment(1);
        killAll(brokersWithCommitMark);
        for (int batch = 1; batch <= 9; batch++) {
            flip(batch % 3 + 1, batch, at);
        }

        startAll();

        assertAllHave(records);
        for (int id = 1; id <= 3; id++) {
            assertThat(segment(id)).startsWith(intact);
        }
    }

    @Test
    void twoReplicasRepairEachOtherAboveTheCommitMarkThoughOneStartsLater() throws IOException {
        killAll(0);
        flip(1, 2, IN_RECORDS);
        flip(2, 7, IN_RECORDS);

        cluster.start(1);
        cluster.loop.advance(10_000);
        cluster.start(2);

        assertThat(records(cluster.awaitLeader())).isEqualTo(records);
    }

    @Test
    void aLogServesTheBatchesAfterItsOwnCorruption() throws IOException {
        long index = cluster.replica(1).log().lastIndex();
        PartitionId id = cluster.replica(1).id();
        byte[] intact = segment(1);
        killAll(3);
        flip(1, 2, IN_RECORDS);

        cluster.start(1);
        cluster.await(() -> cluster.broker(1).replicas().unopened(id) != null);

        UnopenedLog log = cluster.broker(1).replicas().unopened(id);
        assertThat(ByteBufUtil.getBytes(log.read(index, 1)))
                .isEqualTo(Arrays.copyOfRange(intact, positions.get(11), intact.length));
        assertThat(log.read(index - 9, 1).isReadable()).isFalse();
        startAll();
        assertAllHave(records);
    }

    @Test
    void aDeposedLeadersEntriesNeverRepairThoseThatReplacedThem() throws IOException {
        int deposed = cluster.awaitLeader();
        int fork = segment(deposed).length;
        cluster.cutOff(deposed);
        var _ = cluster.send(deposed, Batches.of("lost"));
        int leader = cluster.awaitLeaderOtherThan(deposed);
        records.add(cluster.produce(leader, Batches.of("kept")).baseOffset() + ":kept");
        assertThat(segment(deposed)).hasSizeGreaterThan(fork);
        killAll(3);
        // Without its base offset, the header of the entry that opens the new term proves nothing.
        cluster.broker(leader).files.flip(SEGMENT, fork, 1);
        byte[] corrupt = segment(leader);

        cluster.reconnect(deposed);
        cluster.start(deposed);
        cluster.start(leader);
        cluster.loop.advance(5_000);

        assertThat(segment(leader)).isEqualTo(corrupt);
        startAll();
        assertAllHave(records);
    }

    @Test
    void uncommittedCorruptionWaitsForPeersOnlyForAWhile() throws IOException {
        killAll(0);
        flip(1, 2, IN_RECORDS);

        cluster.start(1);
        cluster.loop.advance(35_000);

        assertThat(cluster.replica(1).log().logEndOffset()).isEqualTo(2);
    }

    private void startAll() {
        cluster.brokersRunning(false).forEach(cluster::start);
        cluster.await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.replica(id) != null));
    }

    private void killAll(int brokersWithCommitMark) {
        for (int id = 1; id <= brokersWithCommitMark; id++) {
            cluster.broker(id).markCommitted();
        }
        cluster.loop.advance(100);
        cluster.brokersRunning(true).forEach(cluster::kill);
    }

    private void flip(int broker, int batch, int at) throws IOException {
        cluster.broker(broker).files.flip(SEGMENT, positions.get(batch) + at, 1);
    }

    private byte[] segment(int broker) throws IOException {
        return SmallFiles.read(cluster.broker(broker).files, SEGMENT);
    }
}
