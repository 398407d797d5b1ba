package io.flotilla.sim.faults;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimProcess;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A fault of one broker that lasts until the clients have finished their work. Cuts are between brokers, and spare the clients. */
@NullMarked
public enum UnhealedFault {
    KILLED(Fault.KILL),
    STOPPED(Fault.RESTART),
    POWERED_OFF(Fault.POWER),
    FROZEN(Fault.PAUSE),
    CUT_OFF(Fault.PARTITION),
    CANNOT_SEND(Fault.ONE_WAY),
    CANNOT_RECEIVE(Fault.ONE_WAY),
    BROKEN_LINK(Fault.PARTITION),
    HANGING_DISK(Fault.HANGING_DISK);

    private final Fault kind;

    UnhealedFault(Fault kind) {
        this.kind = kind;
    }

    /** Those that are of these kinds. */
    public static List<UnhealedFault> among(Set<Fault> kinds) {
        return Stream.of(values()).filter(fault -> kinds.contains(fault.kind)).toList();
    }

    /** Empty if none is of these kinds. */
    public static Optional<UnhealedFault> draw(Set<Fault> kinds, RandomGenerator random) {
        List<UnhealedFault> allowed = among(kinds);
        return allowed.isEmpty() ? Optional.empty() : Optional.of(allowed.get(random.nextInt(allowed.size())));
    }

    /** Strikes a running broker, and returns what heals it. */
    public Runnable strike(SimBroker broker, SimCluster cluster, SimNetwork network, FaultDriver driver) {
        network.world().note("unhealed fault of " + broker.name() + ": " + this);
        List<SimBroker> others = cluster.all().stream()
                .filter(other -> other.id() != broker.id())
                .toList();
        return switch (this) {
            case KILLED -> keepDown(broker, broker::kill);
            case STOPPED -> keepDown(broker, broker::stop);
            case POWERED_OFF -> keepDown(broker, broker::losePower);
            case FROZEN -> freeze(broker.process());
            case CUT_OFF, CANNOT_SEND, CANNOT_RECEIVE -> cut(broker, others, network);
            case BROKEN_LINK -> cut(broker, List.of(cluster.broker(broker.id() % cluster.size() + 1)), network);
            case HANGING_DISK -> driver.hangDisk(broker);
        };
    }

    private static Runnable keepDown(SimBroker broker, Runnable end) {
        broker.setStartable(false);
        end.run();
        return () -> broker.setStartable(true);
    }

    private static Runnable freeze(SimProcess process) {
        process.halt();
        return process::resume;
    }

    private Runnable cut(SimBroker broker, List<SimBroker> others, SimNetwork network) {
        for (SimBroker other : others) {
            if (this != CANNOT_RECEIVE) {
                network.block(broker.host(), other.host());
            }
            if (this != CANNOT_SEND) {
                network.block(other.host(), broker.host());
            }
        }
        return network::unblockAll;
    }
}
