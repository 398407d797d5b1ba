package io.flotilla.check.live;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Joins clients' overlapping stalls into outages. Times are milliseconds on one monotonic clock. For one thread. */
public final class Outages {
    /** Later outages are only counted. */
    public static final int MAX_LISTED = 1_000;

    private final List<Outage> listed = new ArrayList<>();
    private final SortedSet<String> affected = new TreeSet<>();
    private @Nullable String cause;
    private long count;
    /** Of the outage in progress, if {@link #affected} is not empty. */
    private long startMs;

    private long lastEndMs = Long.MIN_VALUE;

    /**
     * A client that waits for the cluster.
     *
     * @param cause the first error since then, if any
     */
    public record Stall(
            String service, long sinceMs, @Nullable String cause) {}

    /**
     * A time in which some client waited.
     *
     * @param ended false if a client still waits
     */
    public record Outage(
            long startMs,
            long lengthMs,
            boolean ended,
            List<String> affected,
            @Nullable String cause) {}

    /** Takes all stalls of this moment. */
    public void observe(long nowMs, List<Stall> stalls) {
        if (stalls.isEmpty()) {
            end(nowMs);
            return;
        }
        if (affected.isEmpty()) {
            count++;
            startMs = nowMs;
        }
        for (Stall stall : stalls) {
            startMs = Math.max(lastEndMs, Math.min(startMs, stall.sinceMs()));
            affected.add(stall.service());
            cause = cause == null ? stall.cause() : cause;
        }
    }

    private void end(long nowMs) {
        if (!affected.isEmpty()) {
            if (listed.size() < MAX_LISTED) {
                listed.add(current(nowMs, true));
            }
            lastEndMs = nowMs;
            affected.clear();
            cause = null;
        }
    }

    private Outage current(long nowMs, boolean ended) {
        return new Outage(startMs, nowMs - startMs, ended, List.copyOf(affected), cause);
    }

    public long count() {
        return count;
    }

    /** Returns the first outages in order, and the one in progress. */
    public List<Outage> list(long nowMs) {
        List<Outage> all = new ArrayList<>(listed);
        if (!affected.isEmpty()) {
            all.add(current(nowMs, false));
        }
        return all;
    }
}
