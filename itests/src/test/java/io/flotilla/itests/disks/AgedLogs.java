package io.flotilla.itests.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.PartitionLog;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Writes a year's history into the logs of a stopped broker. Batches are tiny, because the heap depends on their number only. */
final class AgedLogs {
    // For each log.
    static final int CLOSED_SEGMENTS = 25;
    static final int ELECTIONS = 100;
    static final int PRODUCERS = 250;

    /** The index entries of 1 GiB in batches of 4 KiB. */
    static final int FULL_INDEX = 1 << 18;

    /** One log in so many has a full active index. The others have as many entries as the heap keeps. */
    private static final int FULL_EVERY = 1_000;

    /** Every batch gets an index entry. */
    private static final LogConfig CONFIG = LogConfig.DEFAULT.toBuilder()
            .segmentMs(Long.MAX_VALUE)
            .indexIntervalBytes(0)
            .fileDeleteDelayMs(0)
            .producerIdExpirationMs(Long.MAX_VALUE)
            .maxProducerIds(PRODUCERS)
            .cacheBytes(0)
            .build();

    private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final long nowMs = System.currentTimeMillis();
    private long nextProducerId = 1L << 40;

    /** The timestamp of the record at an offset. */
    long timestamp(long offset) {
        return nowMs - 2L * FULL_INDEX + offset;
    }

    void write(Path path, String topic) throws IOException {
        FileSystem files = new Unsynced();
        LogDirectory directory =
                LogDirectory.open(files, path, MetaProperties.read(files, path).orElseThrow(), tasks::add);
        for (LogId id : directory.logs().list()) {
            if (id.topic().equals(topic)) {
                age(((OpenResult.Opened) directory.logs().open(id, new byte[0], CONFIG, nowMs, Losses.REFUSED)).log());
            }
        }
        await(directory.close());
    }

    private void age(PartitionLog log) {
        log.start(tasks::add, new LogListener() {
            @Override
            public void durable(long lastIndex) {}

            @Override
            public void failed(LogFailure cause) {
                throw new AssertionError(cause);
            }
        });
        byte[] members = log.configurations().get(0).bytes();
        for (int segment = 0; segment < CLOSED_SEGMENTS; segment++) {
            for (int election = 0; election < ELECTIONS / CLOSED_SEGMENTS; election++) {
                int term = log.lastTerm() + 1;
                log.append(RaftEntryBatch.buildLeaderChange(ALLOCATOR, 0, term, nowMs, 1), term, nowMs);
            }
            appendFromNewProducers(log, 2);
            log.retention().rollIfOlderThan(0, nowMs);
        }
        for (int change = 0; change < ELECTIONS / 2; change++) {
            log.append(
                    RaftEntryBatch.build(
                            ALLOCATOR, 0, 0, nowMs, RaftEntryBatch.Type.VOTERS, Unpooled.wrappedBuffer(members)),
                    log.lastTerm(),
                    nowMs);
        }
        appendFromNewProducers(log, PRODUCERS - 2 * CLOSED_SEGMENTS);
        while (log.id().partition() % FULL_EVERY == 0 && log.logEndOffset() < FULL_INDEX) {
            append(log, new RecordBatchBuilder(ALLOCATOR));
            if (log.logEndOffset() % 4096 == 0) {
                commit(log);
            }
        }
        commit(log);
        await(log.close());
    }

    private void appendFromNewProducers(PartitionLog log, int count) {
        for (int i = 0; i < count; i++) {
            append(log, new RecordBatchBuilder(ALLOCATOR).producer(nextProducerId++, (short) 0, 0));
        }
    }

    private void append(PartitionLog log, RecordBatchBuilder builder) {
        try (builder) {
            log.append(builder.append(timestamp(log.logEndOffset()), "k", "v").build(), log.lastTerm(), nowMs);
        }
    }

    private void commit(PartitionLog log) {
        log.committed(log.lastIndex());
        runTasks();
    }

    private void await(CompletableFuture<Void> work) {
        runTasks();
        assertThat(work).isCompleted();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Syncs of 100,000 segments would take most of the test's time. */
    private static final class Unsynced extends WrappedFileSystem {
        Unsynced() {
            super(new JdkFileSystem());
        }

        @Override
        public FileHandle open(Path file, Access access) throws IOException {
            return new WrappedFileHandle(files.open(file, access)) {
                @Override
                public void sync() {}
            };
        }

        @Override
        public void syncDirectory(Path directory) {}
    }
}
