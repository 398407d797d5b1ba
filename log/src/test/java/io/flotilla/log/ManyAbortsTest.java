package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.index.AbortFile;
import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.PreparedObject;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Logs on a real disk that hold little but aborted transactions, in segments of 1 GiB. One aborted transaction spans the whole log. The
 * same producer commits a record after every {@link #ROUND} aborts.
 */
class ManyAbortsTest {
    private static final int ROUND = 1_000;
    private static final int OFFSETS_PER_ROUND = 2 * ROUND + 2;
    private static final int MAX_SNAPSHOT_BYTES = 10_000;

    private final LogFixture fixture = new LogFixture();

    @TempDir
    Path root;

    @Test
    @Tag("full")
    void oneSegmentWithMoreAbortsThanOneWriteTakes() throws IOException {
        check(root, 70);
    }

    @Test
    @Tag("full")
    void tenMillionAbortsInAHeapOf256Megabytes() throws Exception {
        Path output = root.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ManyAbortsTest.class.getName(),
                        root.resolve("data").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws IOException {
        new ManyAbortsTest().check(Path.of(arguments[0]), 10_000_000 / ROUND);
    }

    @Test
    @Tag("full")
    void aSnapshotOfFormat3WithManyAbortsMigratesAndShrinks() throws IOException {
        fixture.files = new JdkFileSystem();
        fixture.root = root;
        fixture.unpack("format-3-aborts");
        assertThat(snapshotBytes()).isGreaterThan(70L * ROUND * 32);

        open(root);
        checkReads(70);
        fixture.log.tick(fixture.now);
        fixture.tasks.runAll();
        assertThat(snapshotBytes()).isLessThan(MAX_SNAPSHOT_BYTES);
        checkReads(70);
        fixture.close();
    }

    private void check(Path directory, int rounds) throws IOException {
        open(directory);
        write(rounds);
        assertThat(index().recent().size()).isLessThan(LogAborts.MIN_APPEND);

        // Without a snapshot of the last segment, the start replays all of it.
        fixture.directory.abandon();
        fixture.tasks.clear();
        fixture.open();
        assertThat(fixture.report.scannedBytes()).isGreaterThan(150L * AbortIndex.MAX_APPEND);
        assertThat(index().recent().size()).isLessThan(AbortIndex.MAX_APPEND);
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
        checkReads(rounds);

        fixture.closeAndReopen();
        assertThat(snapshotBytes()).isLessThan(MAX_SNAPSHOT_BYTES);
        checkReads(rounds);

        for (AbortFile file : index().files()) {
            fixture.files.delete(file.path(fixture.path()));
        }
        checkReads(rounds);
        assertThat(index().files().stream().mapToInt(AbortFile::count).sum()
                        + index().recent().size())
                .isEqualTo(rounds * ROUND + 1);
        checkFirstUpload();
        fixture.close();
    }

    private void open(Path directory) throws IOException {
        fixture.root = directory;
        fixture.files = new JdkFileSystem();
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
    }

    private AbortIndex index() {
        return fixture.log.state().transactions().aborted();
    }

    private long snapshotBytes() throws IOException {
        FileSystem files = fixture.files;
        List<Long> indexes = SegmentFiles.numbers(files, fixture.path(), SegmentFiles.SNAPSHOT);
        return Files.size(SegmentFiles.snapshot(fixture.path(), indexes.get(indexes.size() - 1)));
    }

    private void write(int rounds) {
        ByteBuf round = Unpooled.buffer();
        for (int i = 0; i < ROUND; i++) {
            add(round, record(7, "aborted"));
            add(round, marker(7, false));
        }
        fixture.log.append(record(8, "aborted"), 1, fixture.now);
        for (int i = 0; i < rounds; i++) {
            ByteBuf batches = round.copy();
            long offset = fixture.log.logEndOffset();
            RecordBatch batch = new RecordBatch();
            for (int at = 0; at < batches.writerIndex(); at += batch.sizeInBytes()) {
                batch.wrap(batches, at).setBaseOffset(offset++);
                batch.setPartitionLeaderEpoch(1);
            }
            fixture.log.appendReplicated(batches, fixture.now, true);
            fixture.log.append(record(7, "round " + i), 1, fixture.now);
            fixture.log.append(marker(7, true), 1, fixture.now);
            commit();
        }
        fixture.log.append(marker(8, false), 1, fixture.now);
        commit();
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
    }

    private void commit() {
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
    }

    private static void add(ByteBuf batches, ByteBuf batch) {
        batches.writeBytes(batch);
        batch.release();
    }

    private ByteBuf record(long producerId, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            return builder.producer(producerId, (short) 0, 0)
                    .transactional()
                    .append(fixture.now, "k", value)
                    .build();
        }
    }

    private ByteBuf marker(long producerId, boolean commit) {
        return new TransactionMarker(producerId, (short) 0, commit, 0)
                .toBatch(UnpooledByteBufAllocator.DEFAULT, fixture.now);
    }

    private void checkReads(int rounds) {
        long end = fixture.log.lastStableOffset();
        assertThat(end).isEqualTo((long) rounds * OFFSETS_PER_ROUND + 2);
        assertThat(TransactionalLog.readCommitted(fixture, 0, 2 * OFFSETS_PER_ROUND + 1, 200_000))
                .containsExactly("k=round 0", "k=round 1");
        assertThat(TransactionalLog.readCommitted(fixture, end - 2 * OFFSETS_PER_ROUND, end, 200_000))
                .containsExactly("k=round " + (rounds - 2), "k=round " + (rounds - 1));
    }

    /** However large objects may be, their indexes stay small. */
    private void checkFirstUpload() throws IOException {
        Origin origin = new Origin("cluster", LogFixture.ID.topicId(), 0);
        PreparedObject object =
                fixture.log.tiering().nextUpload(origin, 1, 0, 1 << 30, 0).prepare();
        assertThat(object.object().indexBytes()).isBetween(50_001 * 24, 50_100 * 24);
    }
}
