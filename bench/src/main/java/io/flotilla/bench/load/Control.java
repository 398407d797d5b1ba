package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records what the machine does to a bystander during a measurement: one thread only sleeps, and one syncs a block of its own and times a fixed computation.
 * Thread-safe.
 */
@NullMarked
public final class Control implements Closeable {
    public static final Metric CPU_STALL = new Metric("control_cpu_stall_ms", "latest wake-up, ms");
    public static final Metric DISK_STALL = new Metric("control_disk_stall_ms", "longest sync, ms");
    private static final Metric STOLEN = new Metric("control_stolen_pct", "CPU steal, % of a core");
    private static final Metric CHECKSUM = new Metric("control_checksum_us", "fixed checksum, µs");

    /** Their units serve as headings. */
    public static final List<Metric> METRICS = List.of(CPU_STALL, DISK_STALL, STOLEN, CHECKSUM);

    private static final long SLEEP_NANOS = 10_000_000;
    private static final long SYNC_PAUSE_NANOS = 100_000_000;
    private static final int BLOCK_BYTES = 4096;
    private static final int CHECKSUM_BLOCKS = 1_000;

    private record Start(Stopwatch stopwatch, double stolenSeconds) {}

    private final FileChannel file;
    private final AtomicLong latestWakeUpNanos = new AtomicLong();
    private final AtomicLong longestSyncNanos = new AtomicLong();
    private final Queue<Long> checksumNanos = new ConcurrentLinkedQueue<>();
    private volatile Start start;
    private volatile @Nullable IOException failure;

    /**
     * Starts recording.
     *
     * @param directory on the disk that is measured
     */
    public Control(Path directory) throws IOException {
        this.start = now();
        this.file = FileChannel.open(directory.resolve("control"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        new Thread(this::probeCpu, "control-cpu").start();
        new Thread(this::probeDisk, "control-disk").start();
    }

    /** Forgets what was recorded so far. */
    public void reset() {
        start = now();
        latestWakeUpNanos.set(0);
        longestSyncNanos.set(0);
        checksumNanos.clear();
    }

    /** Returns the {@link #METRICS} since the last reset, or throws why the disk could not be probed. */
    public Map<String, Double> figures() throws IOException {
        if (failure != null) {
            throw failure;
        }
        Start end = now();
        double seconds = start.stopwatch().seconds();
        List<Long> checksums = checksumNanos.stream().sorted().toList();
        return Map.of(
                CPU_STALL.key(), latestWakeUpNanos.get() / 1e6,
                DISK_STALL.key(), longestSyncNanos.get() / 1e6,
                STOLEN.key(), 100 * (end.stolenSeconds() - start.stolenSeconds()) / seconds,
                CHECKSUM.key(), checksums.isEmpty() ? 0 : checksums.get(checksums.size() / 2) / 1e3);
    }

    private static Start now() {
        return new Start(new Stopwatch(), ProcessFigures.stolenSeconds());
    }

    private void probeCpu() {
        while (file.isOpen()) {
            long due = System.nanoTime() + SLEEP_NANOS;
            LockSupport.parkNanos(SLEEP_NANOS);
            latestWakeUpNanos.accumulateAndGet(System.nanoTime() - due, Math::max);
        }
    }

    /** Overwrites its block, because a growing file would make the file system commit the brokers' changes too. */
    private void probeDisk() {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        try {
            while (file.isOpen()) {
                long begin = System.nanoTime();
                file.write(block.clear().putLong(0, begin), 0);
                file.force(false);
                longestSyncNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
                timeChecksum(block.array());
                LockSupport.parkNanos(SYNC_PAUSE_NANOS);
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /** Systems run minutes apart, and a shared machine's speed drifts. This shows by how much. */
    private void timeChecksum(byte[] block) {
        CRC32C checksum = new CRC32C();
        long begin = System.nanoTime();
        for (int i = 0; i < CHECKSUM_BLOCKS; i++) {
            checksum.update(block);
        }
        checksumNanos.add(System.nanoTime() - begin);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
