package io.flotilla.cli.records;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Says what {@code produce} has written when a signal ends it. The writing thread may be blocked on its input or on a broker then, so it
 * publishes its progress here, and a shutdown hook reports.
 */
@NullMarked
final class Interruption implements AutoCloseable {
    private static final long PATIENCE_MS = 3_000;
    private static final long POLL_MS = 10;

    private final Consumer<String> report;
    private final long patienceMs;
    private final Thread hook = new Thread(this::stopAndReport, "interrupted");
    private volatile boolean stopping;

    /** No line after this one has reached the producer. */
    private volatile long taken;

    private volatile Progress progress = new Progress(0, 0);

    /** @param settled every line up to this one is acknowledged or skipped */
    private record Progress(long settled, long records) {}

    Interruption(Consumer<String> report) {
        this(report, PATIENCE_MS);
    }

    Interruption(Consumer<String> report, long patienceMs) {
        this.report = report;
        this.patienceMs = patienceMs;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Says whether the producer may still take the lines up to this one. If not, flush it and call {@link #settled}. */
    boolean take(long line) {
        long before = taken;
        // Written before the check, so that the hook either sees this line or stops it.
        taken = line;
        if (stopping) {
            taken = before;
            return false;
        }
        return true;
    }

    /** Notes that every line up to this one is acknowledged or skipped, and how many records are acknowledged. */
    void settled(long line, long records) {
        progress = new Progress(line, records);
    }

    boolean isStopping() {
        return stopping;
    }

    void stopAndReport() {
        stopping = true;
        long last = taken;
        for (long waited = 0; progress.settled() < last && waited < patienceMs; waited += POLL_MS) {
            KafkaClient.pause(POLL_MS);
            last = Math.min(last, taken);
        }
        Progress known = progress;
        report.accept("interrupted after writing %s%s\n%s"
                .formatted(
                        known.settled() < last ? "at least " : "",
                        Amounts.count(known.records(), "record"),
                        MissingLines.describe(known.settled(), last)));
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running, and reports.
        }
    }
}
