package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.LogConfig;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a log with write caching must sync all the same survives a power loss. */
class ForcedSyncTest {
    private final LogFixture fixture = new LogFixture();

    @BeforeEach
    void open() throws IOException {
        fixture.config = LogConfig.DEFAULT.toBuilder().writeCaching(true).build();
        fixture.open();
        fixture.tasks.runAll();
    }

    private void append(int records) {
        fixture.log.append(Batches.records(Compression.NONE, 100, new long[records]), 1, 0);
        fixture.tasks.runAll();
    }

    /** Returns the log's last index afterwards. */
    private long losePower() throws IOException {
        assertThat(fixture.log.durableIndex()).isEqualTo(fixture.log.lastIndex());
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        return fixture.open().lastIndex();
    }

    @Test
    void appendsAfterCachingIsTurnedOffAreDurable() throws IOException {
        append(1);
        fixture.log.reconfigure(LogConfig.DEFAULT);
        append(1);
        assertThat(losePower()).isEqualTo(2);
    }

    @Test
    void theRecordThatFillsTheSyncIntervalIsSynced() throws IOException {
        fixture.log.setSyncInterval(5);
        append(3);
        append(2);
        append(4);
        assertThat(losePower()).isEqualTo(5);
    }

    @Test
    void aFollowerSyncsAMarkerThatArrivesBeforeOtherBatches() throws IOException {
        append(3);
        ByteBuf records = Batches.records(Compression.NONE, 100, 1, 2);
        fixture.log.appendReplicated(Unpooled.wrappedBuffer(at(3, marker()), at(4, records)), 0, true);
        fixture.tasks.runAll();
        assertThat(losePower()).isEqualTo(6);
    }

    /** A coordinator forgets the transaction once it hears of its markers. */
    @Test
    void aMarkerDoesNotCountBeforeItsSync() {
        append(1);
        List<Long> durableAtSync = new ArrayList<>();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC) {
                fixture.tasks.runLoop();
                durableAtSync.add(fixture.log.durableIndex());
            }
        });
        fixture.log.append(marker(), 1, 0);
        fixture.tasks.runAll();

        assertThat(durableAtSync).containsExactly(1L);
        assertThat(fixture.log.durableIndex()).isEqualTo(2);
    }

    private static ByteBuf marker() {
        return new TransactionMarker(7, (short) 0, true, 0).toBatch(UnpooledByteBufAllocator.DEFAULT, 0);
    }

    private static ByteBuf at(long offset, ByteBuf bytes) {
        RecordBatch batch = new RecordBatch().wrap(bytes, 0);
        batch.setBaseOffset(offset);
        batch.setPartitionLeaderEpoch(1);
        return bytes;
    }

    /** Recovery takes a bad place that lies further back than 4 MiB for corruption. */
    @Test
    void separateWritesLeaveAtMostFourMebibytesUnsynced() throws IOException {
        for (int i = 0; i < 6; i++) {
            fixture.log.append(Batches.zeros(900_000), 1, 0);
            fixture.tasks.runAll();
        }
        assertThat(losePower()).isGreaterThanOrEqualTo(2);
    }
}
