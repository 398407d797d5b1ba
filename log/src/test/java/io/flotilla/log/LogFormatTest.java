package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** What format version 6 stores about a log's faults keeps its meaning. */
final class LogFormatTest extends RecoveryFixture {
    private static final int FORMAT = 6;

    @Test
    void anIncompleteLogKeepsItsVoteFloor() throws Exception {
        load("vote-floor", LogFormatTest::writeAmbiguousTail);

        LogFlags flags = fixture.open().flags();

        assertThat(flags.isIncomplete()).isTrue();
        assertThat(flags.isForgetful()).isFalse();
        assertThat(flags.voteFloor()).isEqualTo(new VoteFloor(2, 4));
        fixture.close();
    }

    @Test
    void aTrimmedLogQuarantinesASegmentThatReturns() throws Exception {
        load("trimmed", LogFormatTest::writeReturnedSegment);
        byte[] returned = SmallFiles.read(fixture.disk, segment(0));

        assertThat(fixture.open().logStartOffset()).isPositive();

        assertThat(contents().get(segment(0).getFileName() + ".0.quarantine")).isEqualTo(returned);
        fixture.close();
    }

    @Test
    void theVoteJournalKnowsTheTermOfItsCommitMark() throws Exception {
        load("uncommitted", LogFormatTest::writeUncommittedEnd);

        assertThat(fixture.open().flags().isIncomplete()).isFalse();

        assertThat(fixture.directory.journal().load(LogFixture.ID.group())).isEqualTo(new HardState(7, 1));
        assertThat(fixture.directory.journal().committedTerm(LogFixture.ID.group()))
                .isEqualTo(2);
        fixture.close();
    }

    @Test
    void theSealOfAStopExposesALostUncommittedBatch() throws Exception {
        load("uncommitted", LogFormatTest::writeUncommittedEnd);
        ByteBuffer batches = ByteBuffer.wrap(SmallFiles.read(fixture.disk, segment(0)));
        int last = 0;
        for (int at = 0; at < batches.limit(); at += TERM_AT + batches.getInt(at + LENGTH_AT)) {
            last = at;
        }
        truncate(segment(0), last);

        assertThat(fixture.open().flags().isIncomplete()).isTrue();
        fixture.close();
    }

    private void load(String subject, Callable<LogFixture> writer) throws Exception {
        fixture.hasPeers = true;
        fixture.disk.createDirectories(fixture.path());
        for (var file : FixtureFiles.of(FORMAT, subject, () -> closeAndList(writer.call()))
                .entrySet()) {
            SmallFiles.write(fixture.disk, fixture.root.resolve(file.getKey()), ByteBuffer.wrap(file.getValue()));
        }
    }

    private static LogFixture writeAmbiguousTail() throws IOException {
        LogFixture writer = newWriter(LogConfig.DEFAULT);
        writer.log.append(Batches.records(Compression.NONE, 2000, 1, 2), 1, 0);
        writer.log.append(Batches.leaderChange(1, 2), 2, 0);
        writer.log.append(Batches.records(Compression.NONE, 100, 1), 2, 0);
        writer.tasks.runAll();
        writer.kill();
        Path segment = SegmentFiles.log(writer.path(), 0);
        byte[] torn = SmallFiles.read(writer.disk, segment);
        Arrays.fill(torn, 1024, 1536, (byte) 0);
        SmallFiles.replace(writer.disk, segment, ByteBuffer.wrap(torn));
        writer.disk.powerLoss(Seeds.random(1));
        writer.open();
        return writer;
    }

    private static LogFixture writeReturnedSegment() throws IOException {
        LogFixture writer = newWriter(LogFixture.SMALL);
        writer.fill(10, 10);
        writer.close();
        Path oldest = SegmentFiles.log(writer.path(), 0);
        byte[] content = SmallFiles.read(writer.disk, oldest);
        writer.disk.delete(oldest);
        writer.open().append(Batches.records(Compression.NONE, 100, 1), 1, 0);
        writer.log.committed(writer.log.lastIndex());
        writer.closeAndReopen();
        SmallFiles.replace(writer.disk, oldest, ByteBuffer.wrap(content));
        return writer;
    }

    private static LogFixture writeUncommittedEnd() throws IOException {
        LogFixture writer = newWriter(LogConfig.DEFAULT);
        writer.fill(2, 1);
        writer.log.append(Batches.records(Compression.NONE, 100, 1), 2, 0);
        return writer;
    }

    private static LogFixture newWriter(LogConfig config) throws IOException {
        LogFixture writer = new LogFixture();
        writer.config = config;
        writer.redoBytes = 0;
        writer.open();
        writer.directory.raiseFormat(FORMAT);
        writer.await(writer.directory.journal().save(LogFixture.ID.group(), new HardState(7, 1), writer.tasks.loop));
        return writer;
    }

    private static Map<String, byte[]> closeAndList(LogFixture writer) throws IOException {
        writer.close();
        Map<String, byte[]> files = new HashMap<>();
        for (String folder : List.of("", LogFixture.ID.directoryName() + "/")) {
            for (String name : writer.disk.list(writer.root.resolve(folder))) {
                if (!name.equals(LogFixture.ID.directoryName())) {
                    files.put(folder + name, SmallFiles.read(writer.disk, writer.root.resolve(folder + name)));
                }
            }
        }
        return files;
    }
}
