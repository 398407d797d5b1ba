package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose batches are larger than what its disk writes in a flush round. */
class SlowDiskTest {
    private static final int BATCHES = 12;

    private final LogFixture fixture = new LogFixture();
    private int writes;

    /** Each write takes a second, so the rounds shrink until they write parts of batches. */
    private void appendSlowly(boolean caching, Faults onWrite) throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(64 << 20)
                .indexIntervalBytes(4096)
                .writeCaching(caching)
                .build();
        fixture.open();
        fixture.tasks.runAll();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE) {
                writes++;
                fixture.nanos += 1_000_000_000;
                fixture.directory.watch();
                assertThat(fixture.directory.isHanging()).isFalse();
                onWrite.before(operation, path);
            }
        });
        for (int i = 0; i < BATCHES; i++) {
            fixture.log.append(Batches.zeros(1 << 20), 1, 0);
        }
        fixture.tasks.runAll();
        fixture.disk.setFaults(Faults.none());
    }

    private void assertRecoversExactlyWhatWasReported() throws IOException {
        long reported = fixture.log.durableIndex();
        fixture.kill();
        assertThat(fixture.open().lastIndex()).isEqualTo(reported);
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchesWrittenInPartsArriveWhole(boolean caching) throws IOException {
        appendSlowly(caching, Faults.none());
        assertThat(writes).isGreaterThan(BATCHES);
        assertThat(fixture.log.durableIndex()).isEqualTo(BATCHES);
        assertThat(fixture.log.unflushedBytes()).isZero();
        assertRecoversExactlyWhatWasReported();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 8, 11})
    void aPartOfABatchIsNeitherReportedNorRecovered(int failingWrite) throws IOException {
        appendSlowly(false, fullFrom(failingWrite));
        assertThat(fixture.log.durableIndex()).isBetween(1L, BATCHES - 1L);
        assertRecoversExactlyWhatWasReported();
    }

    @Test
    void aFullDiskResumesInTheMiddleOfABatch() throws IOException {
        appendSlowly(false, fullFrom(5));
        fixture.openFreely();
        assertThat(fixture.log.durableIndex()).isEqualTo(BATCHES);
        assertRecoversExactlyWhatWasReported();
    }

    private Faults fullFrom(int write) {
        return (operation, path) -> {
            if (writes >= write) {
                throw new NoSpaceException("full", null);
            }
        };
    }
}
