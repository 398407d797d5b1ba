package io.flotilla.sim.faults;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a broker down or cut off for longer than {@code delete.retention.ms}, one at a time. Where the partitions have replicas to spare,
 * the broker also misses its removal from the compacted ones, as a voter or in the middle of its copy, and is added back before it returns.
 */
@NullMarked
final class LongAbsences {
    private static final long MIN_ABSENCE_MS = 2_500;
    private static final long MAX_ABSENCE_MS = 5_000;
    private static final long MAX_WAIT_MS = 2_000;
    private static final long MOVE_HEAD_START_MS = 300;
    private static final List<String> TOPICS = List.of(KeyedRecords.TOPIC, KeyedRecords.TRANSACTIONAL_TOPIC);

    /** A compacted partition, and its replicas other than the absent broker. */
    private record Move(Partition partition, PartitionId id, List<Integer> others) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final SimCluster cluster;
    private final AdminWorkload admin;
    private final FaultSteps steps;
    private final RandomGenerator random;
    private boolean underWay;

    /** Only one absence in a run has moves: a second would delete a stale log before the final check sees it. */
    private boolean hasMoved;

    private boolean moving;

    LongAbsences(
            SimWorld world,
            SimNetwork network,
            SimCluster cluster,
            AdminWorkload admin,
            FaultSteps steps,
            RandomGenerator random) {
        this.world = world;
        this.network = network;
        this.cluster = cluster;
        this.admin = admin;
        this.steps = steps;
        this.random = random;
    }

    /** Starts an absence unless one is under way. No partition gets fewer than {@code minReplicas}. */
    void start(SimBroker broker, int minReplicas) {
        if (underWay || !broker.isReady()) {
            return;
        }
        underWay = true;
        List<Move> moves = hasMoved ? List.of() : moves(broker, minReplicas);
        moving = !moves.isEmpty();
        hasMoved |= moving;
        if (moves.isEmpty() || random.nextInt(4) == 0) {
            leave(broker, moves, false);
            return;
        }
        moves.forEach(move -> request(move, move.others()));
        steps.await(() -> moves.stream().allMatch(move -> replica(broker, move) == null), MAX_WAIT_MS, () -> {
            addBack(broker, moves);
            steps.await(
                    () -> moves.stream().anyMatch(move -> hasCopied(broker, move)),
                    MAX_WAIT_MS,
                    () -> leave(broker, moves, true));
        });
    }

    /** Whether the absent broker is still to be added back. */
    boolean isMoving() {
        return moving;
    }

    private static List<Move> moves(SimBroker broker, int minReplicas) {
        List<Move> moves = new ArrayList<>();
        for (String name : TOPICS) {
            TopicInfo topic = broker.broker().image().topic(name);
            for (int number = 0; topic != null && number < topic.partitions(); number++) {
                List<Integer> others = new ArrayList<>(topic.targets().get(number));
                others.remove(Integer.valueOf(broker.id()));
                if (others.size() >= minReplicas) {
                    moves.add(new Move(new Partition(name, number), new PartitionId(topic.id(), number), others));
                }
            }
        }
        return moves;
    }

    private void leave(SimBroker broker, List<Move> moves, boolean isCopying) {
        boolean keepsRunning = random.nextBoolean();
        if (keepsRunning) {
            world.note("broker " + broker.id() + " is cut off for long");
            for (SimBroker other : cluster.all()) {
                if (other != broker) {
                    network.block(broker.host(), other.host());
                    network.block(other.host(), broker.host());
                }
            }
        } else {
            broker.kill();
        }
        boolean cancels = isCopying && random.nextBoolean();
        moves.forEach(move -> request(move, cancels ? null : move.others()));
        steps.after(random.nextLong(MIN_ABSENCE_MS, MAX_ABSENCE_MS), () -> {
            addBack(broker, moves);
            steps.after(MOVE_HEAD_START_MS, () -> comeBack(broker, keepsRunning));
        });
    }

    private void addBack(SimBroker broker, List<Move> moves) {
        for (Move move : moves) {
            List<Integer> target = new ArrayList<>(move.others());
            target.add(broker.id());
            request(move, target);
        }
    }

    /** The request goes to a broker that stays, or it would be lost with the absent one. */
    private void request(Move move, @Nullable List<Integer> target) {
        admin.move(move.others().get(random.nextInt(move.others().size())), move.partition(), target);
    }

    private void comeBack(SimBroker broker, boolean wasCutOff) {
        moving = false;
        steps.after(MAX_WAIT_MS, () -> underWay = false);
        if (wasCutOff) {
            world.note("everybody can reach everybody");
            network.unblockAll();
        } else {
            broker.start();
        }
    }

    private static @Nullable Replica replica(SimBroker broker, Move move) {
        return broker.isRunning() ? broker.broker().replicas().get(move.id()) : null;
    }

    private static boolean hasCopied(SimBroker broker, Move move) {
        Replica replica = replica(broker, move);
        return replica != null && replica.log().durableIndex() >= replica.log().firstIndex();
    }
}
