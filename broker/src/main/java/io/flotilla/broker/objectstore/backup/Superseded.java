package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.remote.ObjectStore.Listed;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names superseded histories by the time at which a leader kept them, in milliseconds since the epoch. */
public final class Superseded {
    /** In place of a time: the live history. */
    public static final long NONE = 0;

    /** In place of a time: each partition's last superseded history. */
    public static final long LAST = Long.MAX_VALUE;

    /** Starts the name of a revision from another history. It sorts first, so it counts as the newest only if the folder has no other. */
    static final String PREFIX = "-superseded.";

    /** Each leader keeps its own part, so the times of one restore differ. */
    private static final long MAX_DISTANCE_MS = TimeUnit.HOURS.toMillis(1);

    private static final Pattern KEY = Pattern.compile(".*/" + Pattern.quote(PREFIX) + "(\\d{13})-[\\d-]+");

    private Superseded() {}

    /** The time that a request asks for with its two fields. */
    public static long requested(long atMs, boolean beforeRecovery) {
        return atMs == NONE && beforeRecovery ? LAST : atMs;
    }

    /** The candidate that was superseded closest to a time, and within an hour of it. */
    public static <T> Optional<T> nearest(Collection<T> candidates, ToLongFunction<T> timeOf, long atMs) {
        ToLongFunction<T> distance = each -> Math.abs(timeOf.applyAsLong(each) - atMs);
        return candidates.stream()
                .filter(each -> atMs != NONE && distance.applyAsLong(each) <= MAX_DISTANCE_MS)
                .min(Comparator.comparingLong(distance));
    }

    /** The revision that was superseded at a time, or else the newest. */
    static Listed choose(List<Listed> folder, long atMs) {
        List<Listed> kept = folder.stream().filter(each -> timeOf(each) != NONE).toList();
        return nearest(kept, Superseded::timeOf, atMs).orElse(folder.getLast());
    }

    static String name(long nowMs, Revision revision) {
        return String.format(Locale.ROOT, "%s%013d-%s", PREFIX, nowMs, revision);
    }

    /** When a revision was superseded; {@link #NONE} for a live one, or one that release 0.6.0 kept. */
    public static long timeOf(Listed revision) {
        Matcher key = KEY.matcher(revision.key());
        return key.matches() ? Long.parseLong(key.group(1)) : NONE;
    }

    /** A time as {@code --superseded-at} takes it. */
    public static String format(long timeMs) {
        return Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Tells an operator how to get the whole cluster's history back. */
    public static String clusterCommand(long timeMs) {
        return "run `flotilla cluster restore --superseded-at " + format(timeMs) + "` on an empty cluster";
    }
}
