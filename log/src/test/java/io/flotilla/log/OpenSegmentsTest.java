package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.write.OpenSegments;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that logs keep open for appends are bounded, and closing one loses nothing. */
class OpenSegmentsTest {
    private final LogFixture fixture = new LogFixture();
    private final CountingFiles files = new CountingFiles(fixture.disk);
    private final List<PartitionLog> logs = new ArrayList<>();

    /** Open files that are no segments. */
    private int journals;

    @BeforeEach
    void open() throws IOException {
        fixture.files = files;
        fixture.config = LogConfig.DEFAULT;
        append(fixture.open());
        journals = files.open - 1;
    }

    @AfterEach
    void kill() {
        fixture.kill();
    }

    private void openLogs(int count) throws IOException {
        logs.clear();
        for (int partition = 0; partition < count; partition++) {
            LogId id = new LogId("many", new UUID(1, 1), partition);
            OpenResult result = fixture.directory.logs().open(id, new byte[] {42}, fixture.config, 0, Losses.REFUSED);
            PartitionLog log = ((OpenResult.Opened) result).log();
            log.start(fixture.tasks.loop, new LogListener() {
                @Override
                public void durable(long lastIndex) {}

                @Override
                public void failed(LogFailure cause) {}
            });
            logs.add(log);
        }
    }

    private void append(PartitionLog log) {
        appendAtOnce(List.of(log));
    }

    private void appendAtOnce(List<PartitionLog> to) {
        to.forEach(log -> log.append(Batches.records(Compression.NONE, 100, 1), 1, 0));
        fixture.tasks.runLoop();
        fixture.tasks.runAll();
    }

    private int openSegments() {
        return files.open - journals;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            fixture.directory.watch();
            fixture.tasks.runAll();
        }
    }

    @Test
    void theLeastRecentlyWrittenFileMakesWay() throws IOException {
        fixture.directory.setMaxOpenSegments(3);
        openLogs(10);
        List<String> opened = new ArrayList<>();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.OPEN) {
                opened.add(path.getParent().getFileName().toString());
            }
        });
        for (PartitionLog log : logs) {
            append(log);
            pass(1);
            append(fixture.log);
            assertThat(openSegments()).isLessThanOrEqualTo(3);
        }
        assertThat(opened).hasSize(10).doesNotContain(LogFixture.ID.directoryName());
    }

    @Test
    void oneRoundOverManyLogsDoesNotOpenAllTheirFiles() throws IOException {
        fixture.directory.setRedoBytes(0);
        fixture.directory.setMaxOpenSegments(3);
        openLogs(50);
        files.mostOpen = 0;
        appendAtOnce(logs);
        assertThat(files.mostOpen - journals).isLessThanOrEqualTo(4);
        assertThat(logs).allMatch(log -> log.durableIndex() == 1);
    }

    @Test
    void idleFilesCloseBelowTheLimit() throws IOException {
        openLogs(OpenSegments.MAX_IDLE + 50);
        appendAtOnce(logs);
        pass(OpenSegments.IDLE_SECONDS - 1);
        assertThat(openSegments()).isEqualTo(OpenSegments.MAX_IDLE + 51);
        pass(1);
        assertThat(openSegments()).isEqualTo(OpenSegments.MAX_IDLE);
    }

    /** With write caching and without the redo journal, nothing but the sync before closing makes these bytes durable. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aFileIsSyncedBeforeItCloses(int seed) throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 20)
                .writeCaching(true)
                .build();
        fixture.directory.setMaxOpenSegments(1);
        openLogs(20);
        logs.forEach(this::append);
        logs.forEach(this::append);
        append(fixture.log);

        fixture.directory.abandon();
        fixture.tasks.clear();
        fixture.disk.powerLoss(new Random(seed));
        fixture.open();
        openLogs(20);
        assertThat(logs).allMatch(log -> log.lastIndex() == 2);
    }

    @Test
    void aFailedSyncOfAClosingFileFailsTheDirectory() throws IOException {
        fixture.directory.setMaxOpenSegments(1);
        openLogs(1);
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && path.startsWith(fixture.path())) {
                throw new IOException("bad disk");
            }
        });
        append(logs.get(0));
        assertThat(fixture.directory.failure()).isNotNull();
    }
}
