package io.flotilla.broker.balance;

import io.flotilla.broker.balance.plan.ClusterLoad;
import io.flotilla.broker.balance.plan.PartitionLoad;
import io.flotilla.broker.balance.plan.Plan;
import io.flotilla.broker.balance.plan.Plan.Move;
import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.balance.plan.Planner;
import io.flotilla.broker.balance.plan.Shortfall;
import io.flotilla.broker.balance.plan.Shortfalls;
import io.flotilla.broker.controller.BalanceChanges.Target;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What the balancer does next.
 *
 * @param targets the plan's moves, for the controller
 * @param moving reassignments that can make progress, whoever started them
 * @param stalled those that lack a leader or wait for a broker that is down
 * @param bytesLeft what all of them still have to copy
 * @param movesLocally whether replicas move between the log directories of a broker, or are about to
 * @param shortfallBytes the most space that is missing to replace any one broker; empty if this round did not measure it
 * @param leaders how even the preferred leaders are
 */
@NullMarked
record Round(
        Plan plan,
        List<Target> targets,
        int moving,
        int stalled,
        long bytesLeft,
        boolean movesLocally,
        OptionalLong shortfallBytes,
        LeaderImbalance.State leaders) {
    static final Round NONE = new Round(
            new Plan(List.of(), List.of(), List.of()),
            List.of(),
            0,
            0,
            0,
            false,
            OptionalLong.of(0),
            LeaderImbalance.State.TOLERABLE);

    /** What a round aims for; see {@link Planner.Scope}. While a broker joins or leaves, the leaders even out in any case. */
    record Goals(boolean balanceReplicas, int imbalancePercent, boolean evenLeaders) {}

    /** Plans as many moves as {@code replica.rebalance.concurrent.moves} leaves room for. */
    static Round plan(Situation situation, Goals goals) {
        ClusterLoad load = situation.load(false);
        List<PartitionLoad> pending =
                load.partitions().stream().filter(PartitionLoad::moving).toList();
        int moving = (int) pending.stream().filter(situation::isProgressing).count();
        boolean evenLeaders = goals.evenLeaders()
                || Planner.hasLeavingBroker(load)
                || (goals.balanceReplicas() && Planner.hasEmptyBroker(load));
        Plan plan = Planner.plan(
                load,
                new Planner.Scope(
                        goals.balanceReplicas(),
                        situation.settings().maxMoves() - moving,
                        goals.imbalancePercent(),
                        evenLeaders));
        List<Target> targets = plan.moves().stream()
                .map(move -> new Target(
                        move.partition().id(),
                        situation.assignment(move.partition()).offset(),
                        move.target(),
                        move.reason() == Reason.DECOMMISSION || move.reason() == Reason.BROKER_GONE))
                .toList();
        long bytesLeft = pending.stream()
                .mapToLong(partition -> situation.bytesToCopy(partition) - situation.bytesCopied(partition))
                .sum();
        boolean movesLocally =
                !plan.localMoves().isEmpty() || !situation.usage().localMoves().isEmpty();
        OptionalLong shortfallBytes = moving > 0 || !targets.isEmpty() || situation.usage() == Usage.NONE
                ? OptionalLong.empty()
                : OptionalLong.of(Shortfalls.of(load).values().stream()
                        .mapToLong(Shortfall::bytes)
                        .max()
                        .orElse(0));
        LeaderImbalance.State leaders = LeaderImbalance.State.TOLERABLE;
        if (evenLeaders && (!goals.balanceReplicas() || moving > 0 || !targets.isEmpty())) {
            leaders = LeaderImbalance.State.EVENING;
        } else if (goals.balanceReplicas() && Planner.hasUnevenLeaders(load)) {
            leaders = LeaderImbalance.State.UNEVEN;
        }
        return new Round(
                plan, targets, moving, pending.size() - moving, bytesLeft, movesLocally, shortfallBytes, leaders);
    }

    /** Whether moves are in progress or about to start. */
    boolean isBusy() {
        return moving > 0 || !targets.isEmpty();
    }

    /** How many moves the plan has for each reason, for the log. */
    String reasons() {
        Map<Reason, Long> counts = plan.moves().stream()
                .collect(Collectors.groupingBy(Move::reason, () -> new EnumMap<>(Reason.class), Collectors.counting()));
        return counts.entrySet().stream()
                .map(count -> count.getKey().label() + ": " + count.getValue())
                .collect(Collectors.joining(", "));
    }
}
