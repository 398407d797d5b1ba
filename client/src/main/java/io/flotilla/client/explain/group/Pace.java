package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.time;

import io.flotilla.client.Amounts;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Compares how fast a group reads with how fast records arrive, in the partitions where it works but stays behind. */
final class Pace {
    /** A group that catches up sooner needs no help. */
    private static final long SOON_MS = 60_000;

    private final Group group;
    private final @Nullable GroupHistory history;
    private final List<Track> tracks;
    private final List<Track> behind;
    private final double readRate;
    private final double writeRate;

    /** @param tracks those that the group reads, except where it has stalled */
    Pace(Samples.Sample last, List<Track> tracks) {
        this.group = last.group();
        this.history = last.history();
        this.tracks = tracks;
        this.behind = tracks.stream().filter(track -> !track.keepsUp()).toList();
        this.readRate = tracks.stream().mapToDouble(Track::readRate).sum();
        this.writeRate = tracks.stream().mapToDouble(Track::writeRate).sum();
    }

    /** Whether commits show that the group works and stays behind. One commit does not, if the next may cover the rest. */
    boolean isMeasured() {
        long intervalMs = history == null || history.commitIntervalMs() == 0 ? SOON_MS : history.commitIntervalMs();
        return behind.stream()
                .anyMatch(track -> track.advances() > 1
                        || (track.advances() == 1 && track.ageMs() > intervalMs + 2 * Samples.WINDOW_MS));
    }

    /** Returns when the group will have caught up at this pace; empty if never. */
    Optional<Long> catchesUpInMs() {
        double gain = behind.stream()
                .mapToDouble(track -> track.readRate() - track.writeRate())
                .sum();
        long lag = behind.stream().mapToLong(Track::lag).sum();
        return gain > 0 ? Optional.of((long) (1000 * lag / gain)) : Optional.empty();
    }

    /** Returns a skew, if there is one, and then the slowness itself. */
    List<Cause> causes(Map<String, Long> retentionMs) {
        if (!isMeasured() || catchesUpInMs().filter(millis -> millis < SOON_MS).isPresent()) {
            return List.of();
        }
        List<Cause> causes = new ArrayList<>();
        Optional<Cause> skew = skew();
        skew.ifPresent(causes::add);
        CauseBuilder slow = new CauseBuilder(Kind.SLOW)
                .say("It reads " + rate(readRate) + " records a second, while " + rate(writeRate) + " arrive.");
        if (skew.isEmpty()) {
            slow.say(scaling());
        }
        Optional<Long> overtakenInMs = behind.stream()
                .flatMap(track -> overtakenInMs(track, retentionMs).stream())
                .min(Comparator.naturalOrder());
        overtakenInMs.ifPresent(millis -> slow.say(
                millis > 0
                        ? "At this pace, retention starts to delete unread records in about " + time(millis) + "."
                        : "Retention may delete its unread records at any moment."));
        causes.add(slow.step("See who reads what", "group describe", group.id())
                .detail("readPerSecond", Math.round(readRate))
                .detail("writtenPerSecond", Math.round(writeRate))
                .detail("moreMembersHelp", skew.isEmpty() && canScale())
                .detail("retentionOvertakesInMs", overtakenInMs.orElse(null))
                .build());
        return causes;
    }

    /** Finds a partition with most of the lag, and far more than its share of its topic's records. */
    private Optional<Cause> skew() {
        Track hot = behind.stream().max(Comparator.comparingLong(Track::lag)).orElseThrow();
        List<Track> siblings = tracks.stream()
                .filter(track ->
                        track.partition().topic().equals(hot.partition().topic()))
                .toList();
        boolean arriving = siblings.stream().anyMatch(track -> track.arrived() > 0);
        double share = share(
                hot, siblings, arriving ? Track::arrived : track -> track.last().end());
        if (group.type() == GroupType.SHARE
                || siblings.size() < 2
                || share(hot, tracks, Track::lag) < 0.8
                || share < Math.max(0.5, Math.min(0.8, 2.0 / siblings.size()))) {
            return Optional.empty();
        }
        long percent = Math.round(100 * share);
        return Optional.of(new CauseBuilder(Kind.SKEWED)
                .say(hot.partition() + " gets " + percent + "% of its topic's records.")
                .say(
                        "Only one member can read it, so more members would not help. Spread the keys, or speed up the consumer.")
                .step("Find the hot keys", "topic explain", hot.partition().topic())
                .partition(hot.partition())
                .detail("percent", percent)
                .build());
    }

    private static double share(Track one, List<Track> all, ToLongFunction<Track> figure) {
        return (double) figure.applyAsLong(one)
                / Math.max(1, all.stream().mapToLong(figure).sum());
    }

    private boolean canScale() {
        long readers = behind.stream()
                .map(track -> track.member().map(Group.Member::id))
                .distinct()
                .count();
        return group.type() == GroupType.SHARE || readers < behind.size();
    }

    private String scaling() {
        if (group.type() == GroupType.SHARE || group.members().isEmpty()) {
            return canScale() ? "More consumers can help." : "Speed up the consumer.";
        }
        return canScale()
                ? "More members can help: it has %d for %s."
                        .formatted(group.members().size(), Amounts.count(tracks.size(), "partition"))
                : "More members would not help, because no member has two partitions that are behind. Speed up the consumer, or add partitions.";
    }

    /** The first unread record ages by the part of each second's records that the group does not read. */
    private Optional<Long> overtakenInMs(Track track, Map<String, Long> retentionMs) {
        Long limitMs = retentionMs.get(track.partition().topic());
        if (limitMs == null || readRate >= writeRate) {
            return Optional.empty();
        }
        return Optional.of((long) (Math.max(0, limitMs - track.ageMs()) / (1 - readRate / writeRate)));
    }

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }
}
