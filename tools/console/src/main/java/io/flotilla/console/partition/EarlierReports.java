package io.flotilla.console.partition;

import io.flotilla.client.admin.ReplicaReports;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The reports of a page's previous refreshes. They show what is stuck, so the page need not wait and ask twice. Thread-safe. */
final class EarlierReports {
    /** What has not moved within a shorter time is not stuck yet. */
    private static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private @Nullable Sample older;
    private @Nullable Sample newer;

    private record Sample(long nanos, SortedMap<Integer, ReplicaReports.Report> reports) {}

    /** Takes the current reports, and returns those to compare them with; none at first. */
    synchronized SortedMap<Integer, ReplicaReports.Report> exchange(
            long nowNanos, SortedMap<Integer, ReplicaReports.Report> reports) {
        if (newer == null || nowNanos - newer.nanos() >= MIN_AGE_NANOS) {
            older = newer;
            newer = new Sample(nowNanos, reports);
        }
        return older == null || nowNanos - older.nanos() > MAX_AGE_NANOS ? new TreeMap<>() : older.reports();
    }
}
