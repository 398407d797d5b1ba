package io.flotilla.log.remote;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BiPredicate;

/**
 * Chooses the small objects that one object replaces. It divides a list into <em>groups</em>, each as long as one object may become. A
 * group that can still grow is merged only in runs of similar size, so a record is uploaded a few times, not once per merge.
 *
 * @param minObjects the shortest such run; at least 2
 * @param maxBytes the largest merged object. An object of a quarter of this size is full, and is never merged.
 * @param maxSpanMs how much longer a merge may make retention keep a record
 */
public record MergeRule(int minObjects, long maxBytes, long maxSpanMs) {
    /** Each object costs a request, and the partition's uploads wait for a merge. */
    public static final int MAX_OBJECTS = 128;

    /** The upper limit of {@link #maxBytes}, because a merge holds its object on the heap. */
    public static final int MAX_BYTES = 8 << 20;

    private static final int GROWTH = 4;

    /**
     * What to merge next.
     *
     * @param run empty if nothing is due
     * @param finishedObjects so many objects at the list's start will never be merged
     */
    public record Choice(List<RemoteObject> run, int finishedObjects) {}

    /**
     * Finds the oldest run that is due.
     *
     * @param objects consecutive ones
     * @param mayJoin whether two neighbors may become one object
     */
    public Choice choose(List<RemoteObject> objects, BiPredicate<RemoteObject, RemoteObject> mayJoin) {
        int start = 0;
        while (start < objects.size()) {
            int end = endOfGroup(objects, start, mayJoin);
            boolean canGrow = end == objects.size();
            List<RemoteObject> run = runIn(objects.subList(start, end), canGrow);
            if (canGrow || !run.isEmpty()) {
                return new Choice(run, start);
            }
            start = end;
        }
        return new Choice(List.of(), start);
    }

    private int endOfGroup(List<RemoteObject> objects, int start, BiPredicate<RemoteObject, RemoteObject> mayJoin) {
        RemoteObject first = objects.get(start);
        long bytes = first.size();
        int end = start + 1;
        for (; end < objects.size() && !isFull(first); end++) {
            RemoteObject next = objects.get(end);
            bytes += next.size();
            // Retention counts from the upload only if an object has no timestamp at all.
            boolean agesAlike = (next.maxTimestamp() < 0) == (first.maxTimestamp() < 0)
                    && next.newestMs() - first.newestMs() <= maxSpanMs;
            if (isFull(next) || bytes > maxBytes || !agesAlike || !mayJoin.test(objects.get(end - 1), next)) {
                break;
            }
        }
        return end;
    }

    private boolean isFull(RemoteObject object) {
        return object.size() >= maxBytes / GROWTH;
    }

    private List<RemoteObject> runIn(List<RemoteObject> group, boolean canGrow) {
        if (canGrow || group.size() > MAX_OBJECTS) {
            for (int start = 0; start + minObjects <= group.size(); start++) {
                List<RemoteObject> run = firstOf(group.subList(start, group.size()));
                LongSummaryStatistics sizes =
                        run.stream().mapToLong(RemoteObject::size).summaryStatistics();
                if (sizes.getSum() >= growth() * sizes.getMax()) {
                    return run;
                }
            }
        }
        return canGrow || group.size() == 1 ? List.of() : firstOf(group);
    }

    /** A run must have this many times the size of its largest object. A short run cannot reach the usual factor. */
    private double growth() {
        return Math.min(GROWTH, (minObjects + 1) / 2.0);
    }

    private static List<RemoteObject> firstOf(List<RemoteObject> objects) {
        return objects.subList(0, Math.min(objects.size(), MAX_OBJECTS));
    }
}
