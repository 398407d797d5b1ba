package io.flotilla.sim.faults;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** A lasting fault under which a broker stays up and answers clients, while its followers fall behind. */
@NullMarked
public enum LaggingBroker {
    /** Its links to the other brokers carry 16 to 256 kB/s. */
    SLOW_LINKS,
    /** It is down for three seconds, and returns over such links. */
    SLOW_RETURN,
    /** Its disk takes 0.1 to 3 s for a task. */
    SLOW_DISK,
    FULL_DISK,
    /** Its links stall for three seconds, recover for half a second, and so on. */
    STUTTERING_LINKS;

    private static final long STALL_NANOS = 3 * SimWorld.SECOND;
    private static final long RECOVERY_NANOS = SimWorld.SECOND / 2;
    private static final long STALLED_BYTES_PER_SECOND = 16_000;

    /** Strikes a running broker, and returns what heals it. */
    public Runnable strike(SimBroker broker, SimCluster cluster, SimNetwork network, RandomGenerator random) {
        SimWorld world = network.world();
        world.note("lasting fault of " + broker.name() + ": " + this);
        Links links = new Links(broker, cluster.all(), network);
        return switch (this) {
            case SLOW_LINKS -> links.congest(STALLED_BYTES_PER_SECOND << random.nextInt(5));
            case SLOW_RETURN -> {
                broker.kill();
                world.after(STALL_NANOS, broker::start);
                yield SLOW_LINKS.strike(broker, cluster, network, random);
            }
            case SLOW_DISK -> {
                SimProcess process = broker.process();
                process.setDiskDelay((100L << random.nextInt(6)) * SimWorld.MILLIS);
                yield process::resetDiskDelay;
            }
            case FULL_DISK -> {
                broker.disk().fill(random.nextLong(2 * SimCluster.RESERVE_BYTES));
                yield broker.disk()::makeRoom;
            }
            case STUTTERING_LINKS -> {
                FaultSteps steps = new FaultSteps(world);
                stutter(links, steps);
                yield steps::stop;
            }
        };
    }

    private static void stutter(Links links, FaultSteps steps) {
        links.network().world().after(STALL_NANOS, links.congest(STALLED_BYTES_PER_SECOND));
        steps.after((STALL_NANOS + RECOVERY_NANOS) / SimWorld.MILLIS, () -> stutter(links, steps));
    }

    private record Links(SimBroker broker, List<SimBroker> all, SimNetwork network) {
        Runnable congest(long bytesPerSecond) {
            List<Runnable> ends = all.stream()
                    .filter(other -> other.id() != broker.id())
                    .map(other -> network.congest(broker.host(), other.host(), bytesPerSecond))
                    .toList();
            return () -> ends.forEach(Runnable::run);
        }
    }
}
