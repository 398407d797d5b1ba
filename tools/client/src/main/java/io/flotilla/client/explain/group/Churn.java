package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.time;

import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupHistory.Rebalance;
import io.flotilla.wire.message.RebalanceCause;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A pattern of rebalances that one deployment cannot explain, however many members it replaces.
 *
 * @param evidence the rebalances that form the pattern, oldest first; at least two
 */
record Churn(GroupHistory history, List<Rebalance> evidence) {
    private static final long MAX_AGE_MS = Duration.ofHours(1).toMillis();

    /** A deployment and its rollback make two rounds. */
    private static final int MIN_ROUNDS = 3;

    private static final long MAX_SHORT_STAY_MS = Duration.ofMinutes(10).toMillis();

    /** One change of members costs a cooperative group two rejoins at most. */
    private static final int MIN_REJOINS = 5;

    /** Kafka Streams asks for a rebalance every ten minutes while it warms up a task. */
    private static final long MAX_REJOIN_PERIOD_MS = Duration.ofMinutes(5).toMillis();

    /** Finds a pattern that still goes on. */
    static Optional<Churn> in(GroupHistory history) {
        List<Rebalance> recent = history.rebalances().stream()
                .filter(each -> history.nowMs() - each.timeMs() < MAX_AGE_MS)
                .toList();
        return Stream.of(
                        pattern(history, with(recent, cause -> cause == RebalanceCause.POLL_INTERVAL), 2),
                        pattern(history, rounds(recent), MIN_ROUNDS),
                        pattern(history, with(recent, RebalanceCause::isDeparture), 2)
                                .filter(Churn::hasTurnedOver),
                        pattern(history, changesOfOneMember(recent), MIN_ROUNDS),
                        pattern(history, finalRejoins(recent), MIN_REJOINS)
                                .filter(churn -> churn.periodMs() < MAX_REJOIN_PERIOD_MS))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<Churn> pattern(GroupHistory history, List<Rebalance> evidence, int min) {
        return Optional.of(new Churn(history, evidence)).filter(churn -> evidence.size() >= min && churn.goesOn());
    }

    private static List<Rebalance> with(List<Rebalance> rebalances, Predicate<RebalanceCause> cause) {
        return rebalances.stream().filter(each -> cause.test(each.cause())).toList();
    }

    /**
     * Returns departures in which each member had joined after the one before it left. The members that one deployment replaces were all
     * there at its start, so they make one round.
     */
    private static List<Rebalance> rounds(List<Rebalance> rebalances) {
        List<Rebalance> rounds = new ArrayList<>();
        for (Rebalance departure : with(rebalances, RebalanceCause::isDeparture)) {
            if (rounds.isEmpty() || departure.joinedMs() >= rounds.getLast().timeMs()) {
                rounds.add(departure);
            }
        }
        return rounds;
    }

    private static List<Rebalance> changesOfOneMember(List<Rebalance> rebalances) {
        return with(rebalances, cause -> cause == RebalanceCause.SUBSCRIPTION).stream()
                .collect(Collectors.groupingBy(Rebalance::memberId))
                .values()
                .stream()
                .reduce(List.of(), (one, other) -> other.size() > one.size() ? other : one);
    }

    /** Returns the rejoins since the last rebalance that had another cause. */
    private static List<Rebalance> finalRejoins(List<Rebalance> rebalances) {
        int from = rebalances.size();
        while (from > 0 && rebalances.get(from - 1).cause() == RebalanceCause.REJOINED) {
            from--;
        }
        return rebalances.subList(from, rebalances.size());
    }

    Rebalance last() {
        return evidence.getLast();
    }

    /** The mean time from one round to the next. */
    long periodMs() {
        return (last().timeMs() - evidence.get(0).timeMs()) / (evidence.size() - 1);
    }

    /**
     * When many members loop, ten rebalances show less than three rounds. But the group has then had more rebalances than a few deployments
     * cause, and all members that left were new.
     */
    private boolean hasTurnedOver() {
        int size =
                history.rebalances().stream().mapToInt(Rebalance::members).max().orElse(0);
        long shortStayMs = (history.nowMs() - history.watchedSinceMs()) / 4;
        return history.count() > 10L * size
                && evidence.size() >= MIN_ROUNDS
                && evidence.stream()
                        .allMatch(each -> each.timeMs() - each.joinedMs() < Math.min(shortStayMs, MAX_SHORT_STAY_MS));
    }

    private boolean goesOn() {
        return history.nowMs() - last().timeMs() < Math.max(60_000, 3 * periodMs());
    }

    CauseBuilder cause() {
        Rebalance last = last();
        long fromMs = history.rebalances().stream()
                .mapToLong(Rebalance::timeMs)
                .filter(timeMs -> history.nowMs() - timeMs < MAX_AGE_MS)
                .min()
                .orElseThrow();
        long count = history.rebalances().stream()
                .filter(each -> each.timeMs() >= fromMs)
                .count();
        CauseBuilder cause = new CauseBuilder(Kind.REBALANCING)
                .say("It rebalanced " + Amounts.count(count, "time") + " in the last " + history.since(fromMs) + ".")
                .say(why());
        if (!last.reason().isEmpty()) {
            cause.say("Its last reason was \"" + last.reason() + "\".");
        }
        return cause.detail("rebalances", count)
                .detail("periodMs", history.nowMs() - fromMs)
                .detail("client", last.clientId())
                .detail("host", last.host())
                .detail("trigger", last.cause().name().toLowerCase(Locale.ROOT))
                .detail("reason", last.reason());
    }

    /** Names the client, what it does, and the remedy. */
    String why() {
        Rebalance last = last();
        String interval = "its poll interval of " + time(last.pollIntervalMs());
        String remedy = "Lower max.poll.records, or raise max.poll.interval.ms.";
        long stayedMs = last.timeMs() - last.joinedMs();
        return last.client()
                + switch (last.cause()) {
                    case POLL_INTERVAL -> " keeps missing " + interval + ". " + remedy;
                    case SESSION_EXPIRED ->
                        " stops sending heartbeats, so its session expired. It probably crashes, freezes or loses its network.";
                    case SUBSCRIPTION ->
                        " keeps changing its subscription. All members should subscribe to the same topics, once.";
                    case REJOINED ->
                        " keeps asking for a rebalance. The members probably subscribe differently, or may not see the same topics.";
                    // Only Java's classic consumer says why it leaves, but none can miss an interval that has not
                    // passed.
                    default ->
                        last.pollIntervalMs() > 0
                                        && stayedMs >= last.pollIntervalMs()
                                        && last.reason().isEmpty()
                                ? " left after " + time(stayedMs) + ". It probably missed " + interval
                                        + ", unless it restarts. " + remedy
                                : " left after " + time(stayedMs)
                                        + ". It probably restarts again and again; read its log.";
                };
    }
}
