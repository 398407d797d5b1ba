package io.flotilla.log.counter;

import java.util.ArrayList;
import java.util.List;

/**
 * The values that one directory's counter has had. Immutable.
 *
 * @param floor counts up to this one prove nothing: their runs are too old, or a known rollback lost them
 * @param runs oldest first, with rising counts above the floor
 */
record CounterHistory(long floor, List<Run> runs) {
    static final CounterHistory EMPTY = new CounterHistory(0, List.of());

    static final int MAX_RUNS = 200;

    /** More than a counter advances in a century, so it passes every lost count that another peer may hold. */
    private static final long ROLLBACK_STEP = 1L << 32;

    /** One process's use of the directory. */
    record Run(long id, long lastCount) {}

    long count() {
        return runs.isEmpty() ? floor : lastRun().lastCount();
    }

    /** There must be a run. */
    Run lastRun() {
        return runs.getLast();
    }

    boolean endsWith(long run) {
        return !runs.isEmpty() && lastRun().id() == run;
    }

    boolean includes(DirectoryStamp stamp) {
        return stamp.count() <= floor
                || runs.stream().anyMatch(run -> run.id() == stamp.run() && stamp.count() <= run.lastCount());
    }

    CounterHistory advance(long run) {
        List<Run> next = new ArrayList<>(runs.subList(0, runs.size() - (endsWith(run) ? 1 : 0)));
        next.add(new Run(run, count() + 1));
        long nextFloor = next.size() > MAX_RUNS ? next.remove(0).lastCount() : floor;
        return new CounterHistory(nextFloor, List.copyOf(next));
    }

    /** Restarts far above a lost stamp, so that one rollback is reported once. */
    CounterHistory skipPast(DirectoryStamp lost) {
        return new CounterHistory(Math.max(count(), lost.count()) + ROLLBACK_STEP, List.of());
    }
}
