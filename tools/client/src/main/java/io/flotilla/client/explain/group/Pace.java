package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.time;

import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupType;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares how fast a group reads with how fast records arrive, in the partitions where it works but stays behind. */
final class Pace {
    /** A group that catches up sooner needs no help. */
    private static final long SOON_MS = 60_000;

    private final Group group;
    private final List<Track> tracks;
    private final List<Track> behind;

    /** One for each member that is behind, because one member's gain does not make up for another's loss. */
    private final List<Load> loads;

    /** Partitions that share a reader. Rates are in records per second. */
    private record Load(List<Track> tracks) {
        double sum(ToDoubleFunction<Track> figure) {
            return tracks.stream().mapToDouble(figure).sum();
        }

        /** Whether commits show that the reader works and stays behind. A rare commit does not, if the next may cover the rest. */
        boolean isMeasured() {
            return tracks.stream().anyMatch(track -> track.advances() > 1)
                    || (tracks.stream().anyMatch(track -> track.advancesRarely() && track.wasBehindAtCommit())
                            && sum(Track::lagAtCommit)
                                    > sum(track -> track.last().commit().advance()));
        }

        /** Infinite if it does not gain. */
        double catchesUpInMs() {
            return 1000 * sum(Track::lag) / Math.max(0, sum(Track::readRate) - sum(Track::writeRate));
        }

        String rates() {
            return " reads " + rate(sum(Track::readRate)) + " records a second, while " + rate(sum(Track::writeRate))
                    + " arrive";
        }

        /** The first unread record ages by the part of each second's records that the reader does not read. */
        Stream<Long> overtakenInMs(Map<String, Long> retentionMs) {
            double aging = 1 - sum(Track::readRate) / sum(Track::writeRate);
            return tracks.stream()
                    .flatMap(track -> Stream.ofNullable(
                                    retentionMs.get(track.partition().topic()))
                            .filter(limitMs -> aging > 0)
                            .map(limitMs -> (long) (Math.max(0, limitMs - track.ageMs()) / aging)));
        }
    }

    /** @param tracks those that the group reads, except where it has stalled */
    Pace(Group group, List<Track> tracks) {
        this.group = group;
        this.tracks = tracks;
        this.behind = tracks.stream().filter(track -> !track.keepsUp()).toList();
        this.loads = behind.stream()
                .collect(Collectors.groupingBy(track -> group.type() == GroupType.SHARE ? "" : track.memberId()))
                .values()
                .stream()
                .map(Load::new)
                .toList();
    }

    private Optional<Load> slowest() {
        return loads.stream().filter(Load::isMeasured).max(Comparator.comparingDouble(Load::catchesUpInMs));
    }

    /** Returns when the last member will have caught up; empty if never, or if one with a backlog has not shown its pace. */
    Optional<Long> catchesUpInMs() {
        boolean known = loads.stream()
                .allMatch(load -> load.isMeasured()
                        || load.tracks().stream()
                                .allMatch(track -> track.last().onSchedule() && !track.wasBehindAtCommit()));
        return slowest()
                .map(Load::catchesUpInMs)
                .filter(millis -> known && Double.isFinite(millis))
                .map(Double::longValue);
    }

    /** Returns a skew, if there is one, and then the slowness itself. */
    List<Cause> causes(Map<String, Long> retentionMs) {
        Load slowest = slowest().orElse(null);
        if (slowest == null || slowest.catchesUpInMs() < SOON_MS) {
            return List.of();
        }
        List<Cause> causes = new ArrayList<>();
        Optional<Cause> skew = skew();
        skew.ifPresent(causes::add);
        Load all = new Load(tracks);
        CauseBuilder slow = new CauseBuilder(Kind.SLOW).say("It" + all.rates() + ".");
        if (group.type() != GroupType.SHARE && group.members().size() > 1) {
            slowest.tracks()
                    .get(0)
                    .member()
                    .ifPresent(member -> slow.say(member.name() + slowest.rates() + " where it is behind."));
        }
        if (skew.isEmpty()) {
            slow.say(scaling());
        }
        Optional<Long> overtakenInMs = loads.stream()
                .filter(Load::isMeasured)
                .flatMap(load -> load.overtakenInMs(retentionMs))
                .min(Comparator.naturalOrder());
        overtakenInMs.ifPresent(millis -> slow.say(
                millis > 0
                        ? "At this pace, retention starts to delete unread records in about " + time(millis) + "."
                        : "Retention may delete its unread records at any moment."));
        causes.add(slow.step("See who reads what", "group describe", group.id())
                .detail("readPerSecond", Math.round(all.sum(Track::readRate)))
                .detail("writtenPerSecond", Math.round(all.sum(Track::writeRate)))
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
        return group.type() == GroupType.SHARE || loads.size() < behind.size();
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

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%,.0f", perSecond);
    }
}
