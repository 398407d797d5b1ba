package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.flush.BackgroundPace;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.redo.RedoJournal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Producers that append to the logs of one directory on a {@link Volume}, in virtual time. The volume counts writes and drops them. */
final class VolumeLoad implements AutoCloseable {
    private static final long SECOND = 1_000_000_000;
    private static final long MS = 1_000_000;
    private static final int BATCHES_PER_REQUEST = 50;

    /** @param share the part of the volume's bandwidth that the producers got */
    record Counts(double share, double bytesPerByte, double syncsPerBatch, long longestRoundMs) {}

    /** @param p99Ms of the time from an append's arrival until it is durable */
    record Waits(double p99Ms, double syncsPerMb) {}

    /** Turns the journal limit that the directory chose into the one that it uses. */
    IntUnaryOperator journalLimit = chosen -> chosen;

    private final LogFixture fixture = new LogFixture();
    private final List<PartitionLog> logs = new ArrayList<>();
    private final List<TimedFile> journalFiles = new ArrayList<>();
    private final Random random = new Random(1);

    /** When each of the round's busy threads ends its sync. */
    private final PriorityQueue<Long> threads = new PriorityQueue<>();

    /** Per log, when the appends of {@link #offer} arrived that are not yet durable. */
    private final List<Queue<Long>> arrivals = new ArrayList<>();

    private final List<Long> waits = new ArrayList<>();

    private @Nullable Rewrite rewrite;
    private Volume volume;
    private Runnable producers = () -> {};
    private long roundBegan;
    private long bytesPaidUntil;
    private long iosPaidUntil;
    private long sent;
    private long acknowledged;
    private long syncedBytes;
    private long syncs;
    private long longestRound;

    VolumeLoad(int partitions) throws IOException {
        this(partitions, LogFixture.BY_LOAD);
    }

    VolumeLoad(int partitions, long redoBytes) throws IOException {
        fixture.redoBytes = redoBytes;
        fixture.files = new WrappedFileSystem(fixture.disk) {
            @Override
            public FileHandle open(Path file, Access access) throws IOException {
                FileHandle handle = files.open(file, access);
                if (RedoJournal.isFile(file.getFileName().toString())) {
                    TimedFile journal = new TimedFile(handle);
                    journalFiles.add(journal);
                    return journal;
                }
                return file.toString().endsWith(".log") ? new TimedFile(handle) : handle;
            }
        };
        fixture.rules = new LogRules() {
            @Override
            public int journalLimit(int chosenBytes, long round) {
                betweenRounds();
                return journalLimit.applyAsInt(chosenBytes);
            }
        };
        fixture.open();
        leaveSpare(Long.MAX_VALUE);
        for (int partition = 0; partition < partitions; partition++) {
            logs.add(open(new LogId("load", new UUID(1, 1), partition)));
        }
        fixture.tasks.runAll();
    }

    /** Raises the disk's reserve until at most so many bytes are free above it. */
    void leaveSpare(long bytes) throws IOException {
        fixture.directory.upkeep(Math.max(0, fixture.directory.freeSpace() - bytes));
    }

    /** The size of both journal files. */
    long journalBytes() {
        return journalFiles.stream().mapToLong(file -> file.length).sum();
    }

    private PartitionLog open(LogId id) throws IOException {
        Queue<Long> arrived = new ArrayDeque<>();
        arrivals.add(arrived);
        OpenResult opened = fixture.directory.logs().open(id, new byte[] {1}, LogConfig.DEFAULT, 0, Losses.REFUSED);
        PartitionLog log = ((OpenResult.Opened) opened).log();
        log.start(fixture.tasks.loop, new LogListener() {
            @Override
            public void durable(long lastIndex) {
                acknowledged += lastIndex - log.committedIndex();
                for (long index = log.committedIndex(); index < lastIndex && !arrived.isEmpty(); index++) {
                    waits.add(fixture.nanos - arrived.remove());
                }
                log.committed(lastIndex);
            }

            @Override
            public void failed(LogFailure cause) {
                throw new AssertionError(cause);
            }
        });
        return log;
    }

    private void betweenRounds() {
        longestRound = Math.max(longestRound, fixture.nanos - roundBegan);
        roundBegan = fixture.nanos;
        threads.clear();
        fixture.tasks.runLoop();
        producers.run();
        fixture.tasks.runLoop();
    }

    /** Appends {@code totalBytes} to the logs in turn, with about {@code inFlightBytes} unacknowledged. */
    Counts run(Volume on, int batchBytes, long inFlightBytes, long totalBytes) {
        volume = on;
        syncedBytes = 0;
        syncs = 0;
        longestRound = 0;
        ByteBuf built = Batches.zeros(batchBytes);
        ByteBuf batch = Unpooled.unreleasableBuffer(built);
        long began = fixture.nanos;
        long batches = totalBytes / batch.readableBytes();
        long end = sent + batches;
        producers = () -> {
            double window = random.nextDouble(0.75, 1.25) * inFlightBytes / batch.readableBytes();
            while (sent < end && sent - acknowledged < window) {
                logs.get((int) (sent++ % logs.size())).append(batch, 1, 0);
            }
        };
        while (sent < end) {
            producers.run();
            fixture.tasks.runAll();
        }
        built.release();
        assertThat(acknowledged).isEqualTo(end);
        return new Counts(
                (double) totalBytes * SECOND / (fixture.nanos - began) / volume.bytesPerSecond(),
                (double) syncedBytes / totalBytes,
                (double) syncs / batches,
                longestRound / MS);
    }

    /** Appends {@code totalBytes} to the logs in turn, in requests that arrive at a fixed rate however slow the volume is. */
    Waits offer(Volume on, int batchBytes, long bytesPerSecond, long totalBytes) {
        volume = on;
        syncs = 0;
        waits.clear();
        ByteBuf built = Batches.zeros(batchBytes);
        ByteBuf batch = Unpooled.unreleasableBuffer(built);
        long interval = BATCHES_PER_REQUEST * SECOND * batch.readableBytes() / bytesPerSecond;
        long end = sent + totalBytes / batch.readableBytes();
        long[] due = {fixture.nanos};
        producers = () -> {
            for (; sent < end && due[0] <= fixture.nanos; due[0] += interval) {
                for (int i = 0; i < BATCHES_PER_REQUEST && sent < end; i++) {
                    int partition = (int) (sent++ % logs.size());
                    arrivals.get(partition).add(due[0]);
                    logs.get(partition).append(batch, 1, 0);
                }
            }
        };
        while (sent < end) {
            fixture.nanos = Math.max(fixture.nanos, due[0]);
            producers.run();
            fixture.tasks.runAll();
        }
        built.release();
        assertThat(acknowledged).isEqualTo(end);
        waits.sort(null);
        return new Waits((double) waits.get(waits.size() * 99 / 100) / MS, syncs * 1e6 / totalBytes);
    }

    /** Adds a compaction that never ends. */
    void compact(Pacing pacing) {
        rewrite = new Rewrite(pacing);
    }

    interface Pacing {
        long pauseMs(BackgroundPace pace, long bytes);
    }

    /** Uses the volume as compaction does: each step reads and writes 1 MiB, and every fourth one syncs. */
    private final class Rewrite {
        private static final int STEP_BYTES = 1 << 20;
        private static final int STEPS_PER_SYNC = 4;
        private static final long STEP_CPU_NANOS = 4 * MS;

        private final Pacing pacing;
        private long now = fixture.nanos;
        private final BackgroundPace pace = new BackgroundPace(() -> now);
        private long watched = now;
        private long steps;
        private int phase;

        Rewrite(Pacing pacing) {
            this.pacing = pacing;
        }

        private void runUntil(long time) {
            if (time - watched >= SECOND) {
                watched = time;
                fixture.directory.watch();
                pace.update(fixture.directory.load());
            }
            while (now <= time) {
                switch (phase++ % 3) {
                    case 0 -> now = queue(STEP_BYTES) + STEP_CPU_NANOS;
                    case 1 -> now = queue(++steps % STEPS_PER_SYNC == 0 ? STEPS_PER_SYNC * STEP_BYTES : 0);
                    default -> now += pacing.pauseMs(pace, 2 * STEP_BYTES) * MS;
                }
            }
        }

        /** The kernel submits all I/Os of a read or a sync at once. */
        private long queue(int bytes) {
            long end = now;
            for (int left = bytes; left > 0; left -= Volume.IO_BYTES) {
                end = transfer(now, Volume.IO_BYTES);
            }
            return end;
        }
    }

    /** Returns when an I/O ends. Times vary by a fifth. */
    private long transfer(long start, long bytes) {
        long forBytes = vary(bytes * SECOND / volume.bytesPerSecond());
        long forIo = vary(SECOND / volume.iops());
        long earliest = start - volume.burstMs() * MS;
        bytesPaidUntil =
                Math.max(bytesPaidUntil, earliest) + (volume.burstMs() > 0 ? forBytes : Math.max(forBytes, forIo));
        iosPaidUntil = Math.max(iosPaidUntil, earliest) + forIo;
        return Math.max(start, Math.max(bytesPaidUntil, iosPaidUntil));
    }

    private long vary(long nanos) {
        return (long) (nanos * random.nextDouble(0.8, 1.2));
    }

    @Override
    public void close() {
        fixture.kill();
    }

    private final class TimedFile extends WrappedFileHandle {
        private long unsyncedBytes;
        private long syncedAt;
        private long length;

        TimedFile(FileHandle handle) {
            super(handle);
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) {
            long bytes = 0;
            for (int i = 0; i < count; i++) {
                bytes += sources[i].remaining();
            }
            unsyncedBytes += bytes;
            length = Math.max(length, position + bytes);
        }

        @Override
        public void truncate(long size) {
            length = Math.min(length, size);
        }

        @Override
        public void sync() {
            if (volume == null) {
                return;
            }
            syncs++;
            syncedBytes += unsyncedBytes;
            long now = Math.max(syncedAt, threads.size() < Volume.PARALLEL_SYNCS ? roundBegan : threads.remove());
            do {
                long bytes = Math.min(unsyncedBytes, Volume.IO_BYTES);
                if (rewrite != null) {
                    rewrite.runUntil(now);
                }
                now = transfer(now, bytes);
                unsyncedBytes -= bytes;
            } while (unsyncedBytes > 0);
            syncedAt = now + vary(volume.syncMs() * MS);
            threads.add(syncedAt);
            fixture.nanos = Math.max(fixture.nanos, syncedAt);
        }
    }
}
