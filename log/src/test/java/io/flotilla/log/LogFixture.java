package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecoveryReport;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.record.Compression;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** One log in one directory on a disk in memory, stepped by the test. */
public final class LogFixture {
    public static final Path ROOT = Path.of("/data");
    public static final LogId ID = new LogId("topic", new UUID(7, 8), 0);
    public static final MetaProperties IDENTITY = new MetaProperties("cluster", 1, new UUID(1, 2));
    /** Small segments and a dense index, so that little data exercises all. */
    public static final LogConfig SMALL = LogConfig.DEFAULT.toBuilder()
            .segmentBytes(1024)
            .segmentMs(1000)
            .indexIntervalBytes(100)
            .fileDeleteDelayMs(0)
            .producerIdExpirationMs(60_000)
            .maxProducerIds(100)
            .cacheBytes(300)
            .build();

    /** As {@link #redoBytes}, leaves the journal's size to the load. */
    static final long BY_LOAD = -1;

    public final MemoryFileSystem disk;
    /** The disk as the log sees it. */
    public FileSystem files;

    public Path root = ROOT;

    public final Tasks tasks = new Tasks();
    public final List<Long> durable = new ArrayList<>();
    public LogFailure failure;
    public LogConfig config = SMALL;
    public LogDirectory directory;
    public PartitionLog log;
    public RecoveryReport report;
    public long now = 1_000_000;
    /** The clock that times the disk. */
    public long nanos;

    public boolean hasPeers;
    /** Somebody has said that the log is to go on without what is damaged. */
    public boolean acceptsLosses;
    /** If not null, it replaces what {@link #hasPeers} and {@link #acceptsLosses} say. */
    public Losses losses;
    /** Opening reads the whole log, as it does for the cluster metadata of a single broker. */
    public boolean checksInFull;
    /** Enough for all that a test writes, by default. */
    public long redoBytes = 8 << 20;
    /** How long what was written or checked may be sent unchecked. */
    public long recheckMs;

    LogRules rules = LogRules.LOG;

    public LogFixture() {
        this(new MemoryFileSystem());
    }

    LogFixture(MemoryFileSystem disk) {
        this.disk = disk;
        this.files = disk;
    }

    /** Any settings: from those with which little data fills many segments to those with which all stays in one, or in memory. */
    public void drawSettings(Random random) {
        config = SMALL.toBuilder()
                .segmentBytes(1024 << random.nextInt(10))
                .segmentMs(500L << random.nextInt(6))
                .indexIntervalBytes(random.nextInt(4) == 0 ? 0 : 16 << random.nextInt(13))
                .fileDeleteDelayMs(random.nextBoolean() ? 0 : random.nextInt(5000))
                .writeCaching(random.nextInt(4) == 0)
                .cacheBytes(random.nextInt(4) == 0 ? 0 : 128 << random.nextInt(13))
                .build();
        redoBytes = random.nextInt(4) == 0 ? 0 : 2048L << random.nextInt(10);
        recheckMs = random.nextInt(3) == 0 ? 0 : 1000L << random.nextInt(6);
        rules = random.nextBoolean() ? LogRules.LOG : LogRules.SWITCHING;
    }

    /** Where the files of the log are. */
    public Path path() {
        return root.resolve(ID.directoryName());
    }

    /** Puts the files of a frozen log directory on the disk, durably. */
    public void unpack(String fixture) throws IOException {
        SmallFiles.createDirectories(files, path());
        for (var file : FixtureFiles.read(fixture).entrySet()) {
            SmallFiles.replace(files, root.resolve(file.getKey()), ByteBuffer.wrap(file.getValue()));
        }
    }

    private Losses losses() {
        if (losses != null) {
            return losses;
        }
        if (acceptsLosses) {
            return Losses.ACCEPTED;
        }
        return hasPeers ? Losses.FETCHED : Losses.REFUSED;
    }

    public OpenResult tryOpen() throws IOException {
        directory = LogDirectory.open(
                files,
                root,
                IDENTITY,
                tasks.background,
                tasks.background,
                UnpooledByteBufAllocator.DEFAULT,
                () -> nanos,
                rules);
        if (redoBytes != BY_LOAD) {
            directory.setRedoBytes(redoBytes);
        }
        directory.setRecheckMs(recheckMs);
        return checksInFull
                ? directory.logs().openChecked(ID, new byte[] {42}, config, now)
                : directory.logs().open(ID, new byte[] {42}, config, now, losses());
    }

    public PartitionLog open() throws IOException {
        return start(tryOpen());
    }

    PartitionLog start(OpenResult result) {
        assertThat(result).isInstanceOf(OpenResult.Opened.class);
        log = ((OpenResult.Opened) result).log();
        report = ((OpenResult.Opened) result).report();
        durable.clear();
        log.start(tasks.loop, new LogListener() {
            @Override
            public void durable(long lastIndex) {
                durable.add(lastIndex);
            }

            @Override
            public void failed(LogFailure cause) {
                failure = cause;
            }
        });
        return log;
    }

    /** Appends records, so many in each term, and has reads of all but the last go to the files. */
    public void fill(int records, int perTerm) {
        for (int i = 0; i < records; i++) {
            int term = i / perTerm + 1;
            if (i % perTerm == 0) {
                log.append(Batches.leaderChange(1, term), term, 0);
            }
            log.append(Batches.records(Compression.NONE, 60 + i % 5, i), term, 0);
        }
        log.committed(log.lastIndex());
        tasks.runAll();
        directory.markCommitted();
        tasks.runAll();
        log.tick(now);
        log.tick(now);
    }

    /** Has the snapshot written that the directory's schedule would request. The log must want one, and be committed. */
    void snapshot() {
        CompletableFuture<Void> written = new CompletableFuture<>();
        assertThat(log.backlog().wantsSnapshot()).isTrue();
        log.backlog().requestSnapshot(() -> written.complete(null));
        await(written);
    }

    public void close() {
        CompletableFuture<Void> closed = log.close();
        tasks.runAll();
        assertThat(closed).isCompleted();
        CompletableFuture<Void> directoryClosed = directory.close();
        tasks.runAll();
        assertThat(directoryClosed).isCompleted();
    }

    public PartitionLog closeAndReopen() throws IOException {
        close();
        return open();
    }

    /** Ends the process without any goodbye; what was written stays. */
    public void kill() {
        directory.abandon();
        tasks.clear();
        disk.killProcess();
    }

    /** Has what was appended written, and ends the process before the first sync of it. */
    public void killBeforeTheSync() {
        disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC) {
                disk.killProcess();
                disk.setFaults((any, where) -> {
                    throw new IOException("killed");
                });
                throw new IOException("killed");
            }
        });
        tasks.runLoop();
        tasks.runBackground();
        kill();
        disk.setFaults(Faults.none());
    }

    /** So many files can be opened more, one after the other or at once. */
    public void openAtMost(int more) {
        disk.setFaults(Faults.openingAtMost(more));
    }

    /** Files can be opened again, and a second has passed. */
    public void openFreely() throws IOException {
        disk.setFaults(Faults.none());
        directory.upkeep(0);
        tasks.runAll();
    }

    public <T> T await(CompletableFuture<T> future) {
        tasks.runAll();
        assertThat(future).isCompleted();
        return future.join();
    }

    /** Entries that must be there; the caller releases them. */
    public ReadResult.Batches entries(long from, long last, int maxBytes) {
        ReadResult result = await(log.readEntries(from, last, maxBytes));
        assertThat(result).isInstanceOf(ReadResult.Batches.class);
        return (ReadResult.Batches) result;
    }

    /** Records that must be there; the caller releases them. */
    public ReadResult.Batches fetch(long offset, long limit, int maxBytes) {
        ReadResult result = await(log.fetch(offset, limit, maxBytes, true));
        assertThat(result).isInstanceOf(ReadResult.Batches.class);
        return (ReadResult.Batches) result;
    }
}
