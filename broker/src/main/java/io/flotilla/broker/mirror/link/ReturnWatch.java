package io.flotilla.broker.mirror.link;

import io.flotilla.wire.message.ReportReturnRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Judges one link's way back by the reports of {@code mirror return --follow}, while this broker leads the metadata. Times are
 * monotonic nanoseconds. Thread-safe.
 */
final class ReturnWatch {
    /** Six of the command's reports, and longer than an election. */
    private static final long PATIENCE_SECONDS = 30;

    /** A problem that comes and goes must not fill the metadata log. */
    private static final long MIN_STORE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_REASON_CHARS = 2_000;
    private static final String STOPPED =
            "`mirror return --follow` has stopped, or cannot reach this cluster, so Kafka falls behind";

    /** As of {@link #heardNanos}. */
    private @Nullable String problem;

    /** Why the command's last attempt failed. Alone it is no problem, because the command retries. */
    private @Nullable String failure;

    private long heardNanos;
    private long storedNanos;

    /** @param stored the problem that an earlier leader found; it holds until the command reports */
    ReturnWatch(@Nullable String stored, long nowNanos) {
        this.problem = stored;
        this.heardNanos = nowNanos;
        this.storedNanos = nowNanos - MIN_STORE_INTERVAL_NANOS;
    }

    synchronized void take(ReportReturnRequest report, long nowNanos) {
        heardNanos = nowNanos;
        failure = report.failure() == null ? null : "the last attempt failed: " + clipped(report.failure());
        problem = report.blocked() == null ? null : "the way back to Kafka is blocked: " + clipped(report.blocked());
        if (problem == null && report.behindMs() > TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS)) {
            problem = "Kafka is more than " + PATIENCE_SECONDS + " s behind; "
                    + (failure == null ? "`mirror return --follow` is still copying" : failure);
        }
    }

    /** Returns why Kafka is not up to date; null if it is. */
    synchronized @Nullable String problem(long nowNanos) {
        if (nowNanos - heardNanos <= TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)
                || (problem != null && problem.startsWith(STOPPED))) {
            return problem;
        }
        String last = problem == null ? failure : problem;
        return last == null ? STOPPED : STOPPED + "; before that, " + last;
    }

    /** Whether the caller may store a changed problem now. Counts as doing so. */
    synchronized boolean tryStore(long nowNanos) {
        if (nowNanos - storedNanos < MIN_STORE_INTERVAL_NANOS) {
            return false;
        }
        storedNanos = nowNanos;
        return true;
    }

    private static String clipped(String text) {
        return text.length() <= MAX_REASON_CHARS ? text : text.substring(0, MAX_REASON_CHARS) + "...";
    }
}
