package io.flotilla.broker.balance;

import io.flotilla.broker.balance.plan.ClusterLoad;
import io.flotilla.broker.balance.plan.PartitionLoad;
import io.flotilla.broker.balance.plan.Plan;
import io.flotilla.broker.balance.plan.Planner;
import io.flotilla.broker.balance.plan.Shortfall;
import io.flotilla.broker.balance.plan.Shortfalls;
import io.flotilla.broker.controller.BalanceChanges;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.RebalanceResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Describes one {@link Situation} to an operator. Visits every partition, so use it off the event loops. */
@NullMarked
final class BalanceReport {
    private static final int MAX_LISTED_MOVES = 100_000;
    private static final int MAX_LISTED_GAPS = 5;

    private final Situation situation;
    private final MetadataImage image;
    private final Predicate<String> visible;
    private final int maxMoves;

    /** What one broker holds. */
    private static final class Tally {
        int replicas;
        int leaders;
        long bytes;
        long bytesToMove;

        @Nullable
        String blocker;
    }

    /** @param visible whether the operator may learn a topic's name */
    BalanceReport(Situation situation, Predicate<String> visible, int maxMoves) {
        this.situation = situation;
        this.image = situation.image();
        this.visible = visible;
        this.maxMoves = Math.max(0, Math.min(maxMoves, MAX_LISTED_MOVES));
    }

    /** Everything that a rebalance would do. */
    RebalanceResponse plan(boolean unpin) {
        Plan plan = Planner.plan(situation.load(unpin), new Planner.Scope(true, Planner.Scope.UNLIMITED, 0, true));
        List<RebalanceResponse.Move> moves = new ArrayList<>();
        plan.moves().stream()
                .limit(maxMoves)
                .forEach(move -> moves.add(planned(
                        move.partition(), move.partition().replicas(), move.target(), move.bytes(), move.reason())));
        List<Plan.Placement> local = plan.localMoves();
        local.stream().limit(maxMoves - moves.size()).forEach(move -> moves.add(planned(move)));
        plan.transfers().stream().limit(maxMoves - moves.size()).forEach(transfer -> {
            PartitionLoad partition = transfer.partition();
            moves.add(planned(
                    partition,
                    ledBy(partition.leader(), partition),
                    ledBy(transfer.to(), partition),
                    0,
                    transfer.reason()));
        });
        int copying =
                (int) plan.moves().stream().filter(move -> move.copies() > 0).count();
        return RebalanceResponse.builder()
                .replicaMoves(copying + local.size())
                .leaderMoves(plan.moves().size() - copying + plan.transfers().size())
                .bytes(plan.moves().stream().mapToLong(Plan.Move::bytes).sum()
                        + local.stream()
                                .mapToLong(move -> move.partition().bytes())
                                .sum())
                .moves(moves)
                .build();
    }

    private static List<Integer> ledBy(int leader, PartitionLoad partition) {
        List<Integer> replicas = new ArrayList<>(List.of(leader));
        replicas.addAll(Assignment.without(partition.replicas(), replicas));
        return replicas;
    }

    private RebalanceResponse.Move planned(
            PartitionLoad partition, List<Integer> from, List<Integer> to, long bytes, Plan.Reason reason) {
        return new RebalanceResponse.Move(
                topic(partition), partition.id().partition(), from, to, bytes, reason.label());
    }

    private RebalanceResponse.Move planned(Plan.Placement move) {
        PartitionLoad partition = move.partition();
        String reason =
                "%s: to %s on broker %d".formatted(Plan.Reason.FREE_SPACE.label(), move.path(), move.brokerId());
        return new RebalanceResponse.Move(
                topic(partition),
                partition.id().partition(),
                partition.replicas(),
                partition.replicas(),
                partition.bytes(),
                reason);
    }

    /** The brokers and the moves in progress. */
    DescribeBalanceResponse describe() {
        ClusterLoad load = situation.load(false);
        Map<Integer, Tally> tallies = tally(load);
        List<DescribeBalanceResponse.Move> moves = load.partitions().stream()
                .filter(partition -> situation.assignment(partition).isReassigning())
                .map(this::inProgress)
                .toList();
        Map<Integer, Shortfall> shortfalls = Shortfalls.of(load);
        // A rebalance waits for these, so its progress includes them.
        List<Usage.LocalMove> local =
                image.balance().requested() ? situation.usage().localMoves() : List.of();
        return DescribeBalanceResponse.builder()
                .metadataLeaderId(situation.view().controller())
                .automatic(situation.settings().automatic())
                .rebalancing(image.balance().requested())
                .brokers(image.brokers().values().stream()
                        .map(broker -> broker(
                                broker, tallies.getOrDefault(broker.id(), new Tally()), shortfalls.get(broker.id())))
                        .toList())
                .moveCount(moves.size() + local.size())
                .moveBytesDone(moves.stream()
                                .mapToLong(DescribeBalanceResponse.Move::bytesDone)
                                .sum()
                        + local.stream().mapToLong(Usage.LocalMove::copiedBytes).sum())
                .moveBytesTotal(moves.stream()
                                .mapToLong(DescribeBalanceResponse.Move::bytesTotal)
                                .sum()
                        + local.stream().mapToLong(Usage.LocalMove::totalBytes).sum())
                .moves(moves.stream().limit(maxMoves).toList())
                .unmetPreferences(new UnmetPreferences(situation, load).list(visible))
                .build();
    }

    private Map<Integer, Tally> tally(ClusterLoad load) {
        Map<PartitionId, List<Integer>> planned = new HashMap<>();
        // Planning is costly, and only the blocker of a decommission needs it.
        if (image.brokers().keySet().stream().anyMatch(image.balance()::isLeaving)) {
            Planner.plan(load, new Planner.Scope(false, Planner.Scope.UNLIMITED, BalanceSettings.NEVER, false))
                    .moves()
                    .forEach(move -> planned.put(move.partition().id(), move.target()));
        }
        Map<Integer, Tally> tallies = new HashMap<>();
        for (PartitionLoad partition : load.partitions()) {
            for (int broker : situation.assignment(partition).replicas()) {
                Tally tally = tallies.computeIfAbsent(broker, id -> new Tally());
                tally.replicas++;
                tally.leaders += partition.leader() == broker ? 1 : 0;
                tally.bytes += partition.bytes();
                if (image.balance().isLeaving(broker)) {
                    long copied = partition.replicas().contains(broker) ? 0 : situation.bytesCopied(partition);
                    tally.bytesToMove += Math.max(0, partition.bytes() - copied);
                }
                if (tally.blocker == null) {
                    tally.blocker =
                            blocker(broker, partition, planned.getOrDefault(partition.id(), partition.replicas()));
                }
            }
        }
        return tallies;
    }

    /** Why a partition holds up a broker's maintenance or decommission; null if it does not. */
    private @Nullable String blocker(int broker, PartitionLoad partition, List<Integer> planned) {
        BrokerState state = image.balance().stateOf(broker);
        if (state != BrokerState.DECOMMISSIONING) {
            boolean keepsLeading = state == BrokerState.MAINTENANCE
                    && partition.leader() == broker
                    && partition.inSync().stream()
                            .allMatch(other -> image.balance().stateOf(other) != BrokerState.ACTIVE);
            return keepsLeading ? name(partition) + " has no in-sync replica on an active broker" : null;
        }
        if (!partition.hasLeader()) {
            return name(partition) + " has no leader; see flotilla partition explain";
        }
        if (planned.contains(broker)) {
            return "no active broker that is alive, has enough free space that is not cordoned and is in a suitable rack can take "
                    + name(partition);
        }
        return partition.moving() && !situation.isProgressing(partition)
                ? name(partition) + " is moving to a broker that is down"
                : null;
    }

    private DescribeBalanceResponse.Broker broker(BrokerInfo broker, Tally tally, @Nullable Shortfall shortfall) {
        int id = broker.id();
        boolean alive = situation.view().isAlive(id);
        boolean voter = image.metadataVoters().contains(id);
        boolean lacksSuccessor = voter && image.balance().isLeaving(id) && tally.replicas == 0 && !hasSpareVoter();
        Usage.Disks disks = alive ? situation.usage().of(id) : null;
        String missingSpace = shortfall == null ? null : describe(shortfall);
        String blocker = missingSpace != null && image.balance().isLeaving(id) ? missingSpace : tally.blocker;
        return DescribeBalanceResponse.Broker.builder()
                .brokerId(id)
                .host(broker.host())
                .port(broker.port())
                .rack(broker.rack())
                .state(image.balance().stateOf(id).code())
                .alive(alive)
                .metadataVoter(voter)
                .replicas(tally.replicas)
                .leaders(tally.leaders)
                .bytes(disks == null ? tally.bytes : disks.usedBytes())
                .freeBytes(disks == null ? -1 : disks.freeBytes())
                .totalBytes(disks == null ? -1 : disks.totalBytes())
                .shortOfSpace(disks != null
                        && disks.directories().stream()
                                .anyMatch(directory -> directory.freeBytes()
                                        < situation.settings().reserveBytes()))
                .bytesToMove(tally.bytesToMove)
                .blocker(lacksSuccessor ? "no active broker that is alive can replace it as a metadata voter" : blocker)
                .missingSpace(missingSpace)
                .build();
    }

    private String describe(Shortfall shortfall) {
        String where = shortfall.gaps().stream()
                .limit(MAX_LISTED_GAPS)
                .map(gap -> "%s in %s of broker %d".formatted(mebibytes(gap.bytes()), gap.path(), gap.brokerId()))
                .collect(Collectors.joining(", "));
        return "%s more must be free for %d of its replicas to fit below the disk ceiling of %d%% (%s%s)"
                .formatted(
                        mebibytes(shortfall.bytes()),
                        shortfall.replicas(),
                        situation.settings().ceilingPercent(),
                        where,
                        shortfall.gaps().size() > MAX_LISTED_GAPS ? ", and less elsewhere" : "");
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%,d MiB", ((bytes - 1) >> 20) + 1);
    }

    private boolean hasSpareVoter() {
        return image.metadataVoters().size() > BalanceChanges.MIN_VOTERS
                || image.brokers().keySet().stream()
                        .anyMatch(id -> !image.metadataVoters().contains(id)
                                && situation.view().isAlive(id)
                                && image.balance().stateOf(id) == BrokerState.ACTIVE);
    }

    private DescribeBalanceResponse.Move inProgress(PartitionLoad partition) {
        Assignment assignment = situation.assignment(partition);
        return new DescribeBalanceResponse.Move(
                topic(partition),
                partition.id().partition(),
                assignment.adding(),
                assignment.removing(),
                situation.bytesCopied(partition),
                situation.bytesToCopy(partition));
    }

    private String topic(PartitionLoad partition) {
        String name = situation.topic(partition).name();
        return visible.test(name) ? name : "";
    }

    private String name(PartitionLoad partition) {
        return topic(partition).isEmpty() ? "a partition" : situation.name(partition);
    }
}
