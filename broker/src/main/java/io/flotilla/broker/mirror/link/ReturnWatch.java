package io.flotilla.broker.mirror.link;

import io.flotilla.wire.message.ReportReturnRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Judges one link's way back by the reports of {@code mirror return --follow}, while this broker leads the metadata. Times are
 * monotonic nanoseconds. On the metadata loop.
 */
final class ReturnWatch {
    /** Six of the command's reports, and longer than an election. */
    private static final long PATIENCE_SECONDS = 30;

    /** A problem that comes and goes must not fill the metadata log. */
    private static final long MIN_STORE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_REASON_CHARS = 2_000;
    private static final String STOPPED =
            "`mirror return --follow` has stopped, or cannot reach this cluster, so Kafka falls behind";

    /** @param failure why the command's last attempt failed; alone it is no problem, because the command retries */
    private record Heard(
            long nanos, @Nullable String problem, @Nullable String failure) {}

    private volatile Heard last;
    private long storedNanos;

    /** @param stored the problem that an earlier leader found; it holds until the command reports */
    ReturnWatch(@Nullable String stored, long nowNanos) {
        this.last = new Heard(nowNanos, stored, null);
        this.storedNanos = nowNanos - MIN_STORE_INTERVAL_NANOS;
    }

    void take(ReportReturnRequest report, long nowNanos) {
        String failure = report.failure() == null ? null : "the last attempt failed: " + clipped(report.failure());
        String problem = null;
        if (report.blocked() != null) {
            problem = "the way back to Kafka is blocked: " + clipped(report.blocked());
        } else if (report.behindMs() > TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS)) {
            problem = "Kafka is more than " + PATIENCE_SECONDS + " s behind; "
                    + (failure == null ? "`mirror return --follow` is still copying" : failure);
        }
        last = new Heard(nowNanos, problem, failure);
    }

    /** Returns why Kafka is not up to date; null if it is. Any thread. */
    @Nullable
    String problem(long nowNanos) {
        Heard heard = last;
        String problem = heard.problem();
        if (nowNanos - heard.nanos() <= TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)
                || (problem != null && problem.startsWith(STOPPED))) {
            return problem;
        }
        String before = problem == null ? heard.failure() : problem;
        return before == null ? STOPPED : STOPPED + "; before that, " + before;
    }

    /** Whether the caller may store a changed problem now. Counts as doing so. */
    boolean tryStore(long nowNanos) {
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
