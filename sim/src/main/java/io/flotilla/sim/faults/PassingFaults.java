package io.flotilla.sim.faults;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Short faults in quick succession, which destroy no data. They strike brokers, and so their coordinators, the network and the object store. */
@NullMarked
public final class PassingFaults {
    public static final int MAX_DURATION_MS = 1_500;

    private static final int MAX_GAP_MS = 900;

    private final SimNetwork network;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private final FaultSteps steps;

    public PassingFaults(SimNetwork network, SimCluster cluster) {
        this.network = network;
        this.cluster = cluster;
        this.random = network.world().newRandom();
        this.steps = new FaultSteps(network.world());
    }

    /** Injects a fault now, and more until {@link #stop}. */
    public void start() {
        strike();
        steps.after(random.nextInt(MAX_GAP_MS), this::start);
    }

    /** Injects one fault, which ends within {@link #MAX_DURATION_MS}. */
    public void strike() {
        steps.after(random.nextInt(MAX_DURATION_MS), inject(cluster.broker(1 + random.nextInt(cluster.size()))));
    }

    /** Returns what ends the fault. */
    private Runnable inject(SimBroker broker) {
        return switch (random.nextInt(8)) {
            case 0 -> run(broker::kill, broker::start);
            case 1 -> run(broker::losePower, broker::start);
            case 2 -> run(() -> cluster.cutOff(broker), network::unblockAll);
            case 3 -> onProcess(broker, SimProcess::halt, SimProcess::resume);
            case 4 -> onProcess(broker, process -> process.setDiskDelay(delay(10, 100)), SimProcess::resetDiskDelay);
            case 5 -> run(() -> network.setDelays(delay(1, 20), 20, 300 * SimWorld.MILLIS), network::resetDelays);
            case 6 -> run(() -> cluster.objectStore().slowDown(delay(50, 300)), cluster.objectStore()::heal);
            default -> run(() -> cluster.objectStore().fail(0.2), cluster.objectStore()::heal);
        };
    }

    private static Runnable run(Runnable fault, Runnable end) {
        fault.run();
        return end;
    }

    private static Runnable onProcess(SimBroker broker, Consumer<SimProcess> fault, Consumer<SimProcess> end) {
        SimProcess process = broker.process();
        return broker.isRunning() ? run(() -> fault.accept(process), () -> end.accept(process)) : () -> {};
    }

    private long delay(int fromMs, int toMs) {
        return random.nextInt(fromMs, toMs) * SimWorld.MILLIS;
    }

    /** Heals the network and the store. Brokers stay as they are. */
    public void stop() {
        steps.stop();
        network.unblockAll();
        network.resetDelays();
        cluster.objectStore().heal();
    }
}
