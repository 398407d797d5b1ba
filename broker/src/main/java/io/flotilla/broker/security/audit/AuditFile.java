package io.flotilla.broker.security.audit;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends events to a file as JSON lines, on the executor for blocking work. Memory and disk use are bounded: the file rotates, and
 * events past a limit are counted in a {@code dropped} line. Anyone can cause failed logins and denials, so those have lower limits and
 * cannot crowd changes out of the queue, and {@link RepeatedEvents} counts their repeats. Thread-safe.
 */
public final class AuditFile implements AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    /** The time between two calls of {@link #writeCounts}. */
    public static final long COUNT_INTERVAL_MS = 60_000;

    static final int MAX_REFUSALS_PER_WINDOW = 1_000;
    static final int OLD_FILES = 4;
    private static final long WINDOW_NANOS = 10_000_000_000L;
    private static final long MAX_QUEUED_BYTES = 16 << 20;
    private static final long MAX_QUEUED_REFUSAL_BYTES = 2 << 20;
    private static final int WRITE_BYTES = 256 << 10;

    private final Path file;
    private final long maxFileBytes;
    private final int brokerId;
    private final FileSystem files;
    private final Executor blocking;
    private final Clock clock;
    private final Runnable countDropped;
    private final LogThrottle logThrottle;

    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<Void>> flushes = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    /** Dropped events that no line reports yet. */
    private final AtomicLong unreported = new AtomicLong();
    /** Calls of {@link #wakeWriter} that the writer has not served; it runs, on one thread, while this is positive. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    private final AtomicLong windowStartNanos;
    private final AtomicInteger refusalsInWindow = new AtomicInteger();
    private final RepeatedEvents repeats = new RepeatedEvents();
    private volatile boolean stopped;

    /**
     * Creates the log without touching the disk.
     *
     * @param maxFileBytes the size at which the file rotates
     * @param countDropped runs for each event that is not written
     */
    public AuditFile(
            Path file,
            long maxFileBytes,
            int brokerId,
            FileSystem files,
            Executor blocking,
            Clock clock,
            Runnable countDropped) {
        this.file = file.toAbsolutePath();
        this.maxFileBytes = maxFileBytes;
        this.brokerId = brokerId;
        this.files = files;
        this.blocking = blocking;
        this.clock = clock;
        this.countDropped = countDropped;
        this.logThrottle = new LogThrottle(clock);
        this.windowStartNanos = new AtomicLong(clock.nanoTime());
    }

    /** Creates the file and its directory if they are missing, and closes existing files to other accounts. Blocks. */
    public void create() throws IOException {
        files.createDirectories(Objects.requireNonNull(file.getParent()));
        files.open(file, FileSystem.Access.WRITE).close();
        files.closeToOthers(file);
        for (int age = 1; age <= OLD_FILES; age++) {
            files.closeToOthers(old(age));
        }
    }

    @Override
    public void record(AuditEvent event) {
        if (!stopped && repeats.count(event)) {
            return;
        }
        boolean fits = event instanceof AuditEvent.Changed
                ? queuedBytes.get() < MAX_QUEUED_BYTES
                : queuedBytes.get() < MAX_QUEUED_REFUSAL_BYTES && admitRefusal();
        if (!fits) {
            drop();
            return;
        }
        enqueue(AuditLine.fields(event));
        wakeWriter();
    }

    /** Writes the counts of repeated events that are due. While the queue is full, they keep growing instead. */
    public void writeCounts() {
        if (queuedBytes.get() < MAX_QUEUED_REFUSAL_BYTES) {
            repeats.tick(false, this::enqueue);
        }
        if (!lines.isEmpty()) {
            wakeWriter();
        }
    }

    /** Writes all counts, and completes like {@link #flush}. Later events each get a line. */
    public CompletableFuture<Void> stop() {
        stopped = true;
        repeats.tick(true, this::enqueue);
        return flush();
    }

    private void enqueue(String fields) {
        String line = AuditLine.of(clock.millis(), brokerId, fields);
        queuedBytes.addAndGet(line.length());
        lines.add(line);
    }

    /** Completes, on any thread, when all earlier events are written or dropped. */
    CompletableFuture<Void> flush() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        flushes.add(flushed);
        wakeWriter();
        return flushed;
    }

    private boolean admitRefusal() {
        long now = clock.nanoTime();
        long start = windowStartNanos.get();
        if (now - start >= WINDOW_NANOS && windowStartNanos.compareAndSet(start, now)) {
            refusalsInWindow.set(0);
        }
        return refusalsInWindow.incrementAndGet() <= MAX_REFUSALS_PER_WINDOW;
    }

    private void drop() {
        unreported.incrementAndGet();
        countDropped.run();
    }

    private void wakeWriter() {
        if (wakeUps.getAndIncrement() == 0) {
            try {
                blocking.execute(this::drain);
            } catch (RejectedExecutionException e) {
                // A stopping broker ends the executor before the loops, on which its last requests still complete.
                drain();
            }
        }
    }

    private void drain() {
        int served;
        do {
            served = wakeUps.get();
            CompletableFuture<Void> flushed = flushes.poll();
            do {
                writeSome();
            } while (!lines.isEmpty());
            if (flushed != null) {
                flushed.complete(null);
            }
        } while (!flushes.isEmpty() || wakeUps.addAndGet(-served) > 0);
    }

    private void writeSome() {
        StringBuilder text = new StringBuilder();
        int events = 0;
        for (; text.length() < WRITE_BYTES && !lines.isEmpty(); events++) {
            text.append(lines.remove());
        }
        queuedBytes.addAndGet(-text.length());
        long dropped = unreported.getAndSet(0);
        if (dropped > 0) {
            text.append(AuditLine.dropped(clock.millis(), brokerId, dropped));
        }
        try {
            if (!text.isEmpty() && append(text.toString()) >= maxFileBytes) {
                events = 0;
                dropped = 0;
                rotate();
            }
        } catch (IOException | RuntimeException e) {
            unreported.addAndGet(dropped);
            for (int i = 0; i < events; i++) {
                drop();
            }
            logThrottle.log(LOG.atError(), "Failed to write the audit log {}: {}", file, e.toString());
        }
    }

    /** Returns the new size. Opens the file each time, so that an operator can move it away. */
    private long append(String text) throws IOException {
        try (FileHandle handle = files.open(file, FileSystem.Access.WRITE)) {
            long size = handle.size();
            String whole = endsMidLine(handle, size) ? "\n" + text : text;
            handle.write(new ByteBuffer[] {ByteBuffer.wrap(whole.getBytes(StandardCharsets.US_ASCII))}, 1, size);
            return size + whole.length();
        }
    }

    /** A crash or a full disk can cut a line short. */
    private static boolean endsMidLine(FileHandle handle, long size) throws IOException {
        ByteBuffer last = ByteBuffer.allocate(1);
        return size > 0 && handle.read(last, size - 1) == 1 && last.get(0) != '\n';
    }

    private void rotate() throws IOException {
        for (int age = OLD_FILES; age > 0; age--) {
            Path younger = age == 1 ? file : old(age - 1);
            if (files.exists(younger)) {
                files.rename(younger, old(age));
            }
        }
    }

    private Path old(int age) {
        return file.resolveSibling(file.getFileName() + "." + age);
    }
}
