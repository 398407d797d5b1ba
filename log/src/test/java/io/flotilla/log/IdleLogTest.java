package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.FileSystem.Access;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.Losses;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The work that an idle log skips when it opens, closes and waits, and the cases in which it must not. */
class IdleLogTest {
    private static final long RECHECK_MS = 70_000;

    private final LogFixture fixture = new LogFixture();
    private final List<Path> synced = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = 0;
        fixture.open();
    }

    private void countSyncs() {
        fixture.disk.setFaults((operation, path) -> {
            boolean isSync = operation == Operation.SYNC || operation == Operation.SYNC_DIRECTORY;
            if (isSync && path.startsWith(fixture.path())) {
                synced.add(path);
            }
        });
    }

    private void commit() {
        fixture.tasks.runAll();
        fixture.log.committed(fixture.log.lastIndex());
    }

    private void elect(int term) {
        fixture.log.append(Batches.leaderChange(1, term), term, 0);
        commit();
    }

    @Test
    void aCleanRestartSyncsNothingOfALogWithoutNewRecordsAndKeepsItsCommitPoint() throws IOException {
        fixture.fill(3, 3);
        fixture.closeAndReopen();
        elect(2);
        countSyncs();
        fixture.closeAndReopen();
        assertThat(synced).isEmpty();
        assertThat(fixture.log.committedIndex()).isEqualTo(5);
        fixture.close();
    }

    @Test
    void newRecordsGetASnapshot() throws IOException {
        fixture.fill(3, 3);
        fixture.closeAndReopen();
        assertThat(fixture.report.scannedBytes()).isZero();
        fixture.close();
    }

    @Test
    void aStopIsNotCleanWhileADiscardedLogRemains() throws IOException {
        fixture.log.reconfigure(LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 20)
                .writeCaching(true)
                .build());
        fixture.log.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.await(fixture.log.discard());
        fixture.await(fixture.directory.close());

        countSyncs();
        assertThat(fixture.open().durableIndex()).isEqualTo(1);
        assertThat(synced).anyMatch(path -> path.toString().endsWith(".log"));
        fixture.kill();
        fixture.disk.powerLoss(new Random(1));
        assertThat(fixture.open().lastIndex()).isEqualTo(1);
        fixture.close();
    }

    @Test
    void aRecoveryThatWasInterruptedSyncsWhenItIsRetried() throws IOException {
        fixture.close();
        fixture.disk.open(fixture.path().resolve("left.tmp"), Access.WRITE).close();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC_DIRECTORY && path.equals(fixture.path())) {
                throw new TooManyOpenFilesException(path, null);
            }
        });
        assertThatThrownBy(fixture::tryOpen).isInstanceOf(TooManyOpenFilesException.class);

        countSyncs();
        fixture.directory.logs().open(LogFixture.ID, new byte[] {42}, fixture.config, 0, Losses.REFUSED);
        assertThat(synced).contains(fixture.path());
        fixture.kill();
    }

    @Test
    void eachRiseOfTheCommitMarkReachesTheJournal() {
        for (int term = 1; term <= 3; term++) {
            elect(term);
            fixture.directory.markCommitted();
            fixture.directory.markCommitted();
            assertThat(fixture.directory.journal().committed(LogFixture.ID.group()))
                    .isEqualTo(term);
        }
        fixture.close();
    }

    private List<Integer> ringLengths() {
        return Stream.of("tail.ring", "state.uncommitted.ring")
                .map(field -> Array.getLength(FieldSupport.extraction().fieldValue(field, Object.class, fixture.log)))
                .toList();
    }

    private void appendBacklog() {
        for (int batch = 0; batch < 1000; batch++) {
            fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 0);
        }
        fixture.tasks.runAll();
    }

    @Test
    void aLogFreesTheHeapOfABacklogBeforeItRests() {
        List<Integer> initial = ringLengths();
        for (int round = 0; round < 2; round++) {
            appendBacklog();
            fixture.log.tick(0);
            fixture.log.tick(0);
            assertThat(ringLengths()).as("uncommitted batches stay").allMatch(length -> length >= 1000);
            commit();
            fixture.log.tick(0);
            assertThat(fixture.log.nextTickMs(0)).isPositive();
            assertThat(ringLengths()).isEqualTo(initial);
        }
        assertThat(fixture.log.committedIndex()).isEqualTo(2000);
        fixture.close();
    }

    @Test
    void aLogRestsOnlyWhileNothingIsDue() {
        fixture.directory.setRecheckMs(RECHECK_MS);
        fixture.log.append(Batches.produced(7, 0, 0, 1, 10), 1, 0);
        commit();
        fixture.log.tick(0);
        assertThat(fixture.log.nextTickMs(0)).as("records are in memory").isZero();
        fixture.log.tick(0);
        assertThat(fixture.log.nextTickMs(0)).as("checks expire").isEqualTo(RECHECK_MS);
        fixture.log.tick(RECHECK_MS);
        long expiresMs = fixture.log.nextTickMs(RECHECK_MS);
        assertThat(expiresMs).as("a producer expires").isEqualTo(LogConfig.DEFAULT.producerIdExpirationMs() + 1);
        fixture.log.tick(expiresMs);
        assertThat(fixture.log.producers().size()).isZero();
        assertThat(fixture.log.nextTickMs(expiresMs)).as("the segment rolls").isEqualTo(LogConfig.DEFAULT.segmentMs());
        fixture.close();
    }
}
