package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which appends stay in the page cache. */
class PageCacheRatchetTest {
    private static final int PAGE_BYTES = 4096;
    private static final int SMALL = 10_000;
    private static final int LARGE = 100_000;
    private static final int BATCHES = 20;

    private final LogFixture fixture = new LogFixture();
    private final Path segment = SegmentFiles.log(fixture.path(), 0);

    @BeforeEach
    void open() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(64 << 20)
                .segmentMs(Long.MAX_VALUE / 2)
                .build();
        fixture.redoBytes = 0;
        fixture.open();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void replicate(int batches, int valueBytes) {
        for (int i = 0; i < batches; i++) {
            ByteBuf batch = Batches.records(Compression.NONE, valueBytes, 0);
            RecordBatch view = new RecordBatch().wrap(batch, 0);
            view.setBaseOffset(fixture.log.logEndOffset());
            view.setPartitionLeaderEpoch(1);
            fixture.log.appendReplicated(batch, fixture.now, true);
            fixture.tasks.runAll();
            fixture.log.committed(fixture.log.durableIndex());
        }
    }

    private long cachedBytes() throws IOException {
        return fixture.disk.cachedBytes(segment);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, SMALL, LARGE})
    void anUnreadFollowerKeepsOnlyThePageOfItsNextAppend(int valueBytes) throws IOException {
        replicate(BATCHES * 5, valueBytes);

        assertThat(cachedBytes()).isPositive().isEqualTo(fixture.log.sizeInBytes() % PAGE_BYTES);
    }

    @Test
    void journaledAppendsLeaveWithTheSyncOfTheirSegment() throws IOException {
        fixture.redoBytes = 8 << 20;
        fixture.closeAndReopen();
        replicate(BATCHES * 5, 500);
        assertThat(cachedBytes()).isEqualTo(fixture.log.sizeInBytes());

        fixture.log.writer().requestSync();
        fixture.tasks.runAll();
        assertThat(cachedBytes()).isLessThan(PAGE_BYTES);
    }

    @Test
    void writeCachingKeepsItsPagesUntilTheirSync() throws IOException {
        fixture.log.reconfigure(fixture.config.toBuilder().writeCaching(true).build());
        replicate(BATCHES, LARGE);
        assertThat(cachedBytes()).isEqualTo(fixture.log.sizeInBytes());

        fixture.log.sync();
        fixture.tasks.runAll();
        assertThat(cachedBytes()).isLessThan(PAGE_BYTES);
    }

    @Test
    void aNewLeaderKeepsWhatItAppendsAndServesWhatItDropped() throws IOException {
        replicate(BATCHES, LARGE);
        long replicated = fixture.log.sizeInBytes();
        for (int i = 0; i < BATCHES; i++) {
            fixture.log.append(Batches.records(Compression.NONE, LARGE, 0), 1, fixture.now);
            fixture.tasks.runAll();
        }
        assertThat(cachedBytes()).isGreaterThanOrEqualTo(fixture.log.sizeInBytes() - replicated);

        var cold = fixture.log.fetchToSend(0, BATCHES, Integer.MAX_VALUE, true);
        fixture.tasks.runLoop();
        assertThat(cachedBytes()).as("the loop reads nothing").isLessThan(fixture.log.sizeInBytes() - LARGE);
        ByteBuf read = ((ReadResult.Batches) fixture.await(cold)).bytes();
        assertThat(read.readableBytes()).isEqualTo(replicated);
        assertThat(cachedBytes()).as("sendfile finds all pages").isEqualTo(fixture.log.sizeInBytes());
        read.release();
    }

    @Test
    void aFollowerKeepsItsPagesUntilAMinuteAfterItsLastConsumer() throws IOException {
        fixture.fetch(0, 0, 1).bytes().release();
        replicate(BATCHES, LARGE);
        fixture.now += 59_000;
        replicate(BATCHES, LARGE);
        long kept = fixture.log.sizeInBytes();
        assertThat(cachedBytes()).isEqualTo(kept);

        fixture.now += 1_000;
        replicate(BATCHES, LARGE);
        assertThat(cachedBytes()).isBetween(kept, kept + 2 * PAGE_BYTES);
    }

    @Test
    void aFollowerKeepsWhatTheBrokerReads() throws IOException {
        fixture.log.setReadByBroker(true);
        replicate(BATCHES, LARGE);

        assertThat(cachedBytes()).isEqualTo(fixture.log.sizeInBytes());
    }
}
