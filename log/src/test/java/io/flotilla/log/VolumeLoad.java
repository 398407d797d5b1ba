package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/**
 * Appends to logs on a cloud volume, in virtual time. A sync takes the time of its bytes or of one I/O, whichever is longer, give or
 * take a fifth. The syncs of a round share one latency.
 */
final class VolumeLoad implements AutoCloseable {
    private static final long SECOND = 1_000_000_000;

    record Volume(long bytesPerSecond, int iops, int latencyMs) {}

    /** @param share the part of the volume's bandwidth that the producers got */
    record Counts(double share, double bytesPerByte, double syncsPerBatch) {}

    private final LogFixture fixture = new LogFixture();
    private final List<PartitionLog> logs = new ArrayList<>();
    private final Random random = new Random(1);
    private Volume volume = new Volume(Long.MAX_VALUE, Integer.MAX_VALUE, 0);
    private long latencyDue;
    private long syncedBytes;
    private long syncs;

    VolumeLoad(int partitions) throws IOException {
        fixture.files = new WrappedFileSystem(fixture.disk) {
            @Override
            public FileHandle open(Path file, Access access) throws IOException {
                return new TimedFile(files.open(file, access));
            }
        };
        fixture.open();
        for (int partition = 0; partition < partitions; partition++) {
            LogId id = new LogId("load", new UUID(1, 1), partition);
            OpenResult opened = fixture.directory.logs().open(id, new byte[] {1}, LogConfig.DEFAULT, 0, Losses.REFUSED);
            PartitionLog log = ((OpenResult.Opened) opened).log();
            log.start(fixture.tasks.loop, new LogListener() {
                @Override
                public void durable(long lastIndex, int term) {
                    log.committed(lastIndex);
                }

                @Override
                public void failed(LogFailure cause) {
                    throw new AssertionError(cause);
                }
            });
            logs.add(log);
        }
    }

    /** Appends up to {@code inFlight} batches to random logs, waits until they are durable, and repeats that. */
    Counts run(Volume on, int batchBytes, int inFlight, int seconds) {
        volume = on;
        syncedBytes = 0;
        syncs = 0;
        long began = fixture.nanos;
        long batches = 0;
        while (fixture.nanos - began < seconds * SECOND) {
            for (int i = random.nextInt(inFlight); i < inFlight; i++) {
                logs.get(random.nextInt(logs.size())).append(Batches.zeros(batchBytes), 1, 0);
                batches++;
            }
            latencyDue = volume.latencyMs() * SECOND / 1_000;
            fixture.tasks.runAll();
        }
        assertThat(logs).allMatch(log -> log.durableIndex() == log.lastIndex());
        double bytes = (double) batches * batchBytes;
        double bytesPerSecond = bytes * SECOND / (fixture.nanos - began);
        return new Counts(bytesPerSecond / volume.bytesPerSecond(), syncedBytes / bytes, (double) syncs / batches);
    }

    @Override
    public void close() {
        logs.forEach(log -> fixture.await(log.close()));
        fixture.close();
    }

    private final class TimedFile extends WrappedFileHandle {
        private long unsyncedBytes;

        TimedFile(FileHandle handle) {
            super(handle);
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) throws IOException {
            for (int i = 0; i < count; i++) {
                unsyncedBytes += sources[i].remaining();
            }
            handle.write(sources, count, position);
        }

        @Override
        public void sync() throws IOException {
            long nanos =
                    latencyDue + Math.max(unsyncedBytes * SECOND / volume.bytesPerSecond(), SECOND / volume.iops());
            fixture.nanos += (long) (nanos * random.nextDouble(0.8, 1.2));
            latencyDue = 0;
            syncedBytes += unsyncedBytes;
            unsyncedBytes = 0;
            syncs++;
            handle.sync();
        }
    }
}
