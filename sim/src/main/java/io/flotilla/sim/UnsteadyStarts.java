package io.flotilla.sim;

import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Starts brokers at different times, and pauses or crashes some of them while they find each other. A crashed broker starts again. */
@NullMarked
final class UnsteadyStarts {
    /** About as many changes as a broker makes on its disk from its start until it has registered. */
    private static final int DISK_OPERATIONS = 50;

    private static final int MAX_DELAY_MS = 4_000;

    private final SimWorld world;
    private final RandomGenerator random;

    /** The starts and faults that have yet to happen. */
    private int planned;

    UnsteadyStarts(SimWorld world) {
        this.world = world;
        this.random = world.newRandom();
    }

    /** Returns when every broker has started, and the faults are over. */
    void play(List<SimBroker> brokers) {
        long[] startMs = brokers.stream()
                .mapToLong(_ -> random.nextInt(random.nextInt(3) == 0 ? MAX_DELAY_MS : 100))
                .toArray();
        long lastMs = Arrays.stream(startMs).max().orElseThrow();
        for (int i = 0; i < brokers.size(); i++) {
            plan(brokers.get(i), startMs[i], lastMs);
        }
        world.runFor(3 * MAX_DELAY_MS / 1_000);
        brokers.forEach(broker -> broker.disk().cancelCrash());
        world.runUntil(() -> planned == 0, 2 * MAX_DELAY_MS / 1_000, () -> "a broker does not start again");
    }

    /** The founding follows the last start, so the faults aim at that moment. */
    private void plan(SimBroker broker, long startMs, long lastStartMs) {
        long faultMs = lastStartMs + 1 + random.nextInt(25 << random.nextInt(6));
        switch (random.nextInt(5)) {
            case 0 -> after(faultMs, () -> pause(broker));
            case 1 -> after(faultMs, () -> crash(broker));
            case 2 -> after(startMs + 1, () -> atSavePoint(broker, () -> crash(broker)));
            default -> {}
        }
        after(startMs, broker::start);
    }

    /** Starts brokers, and ends them all at one of the first changes that any of them makes on its disk. */
    void interrupt(List<SimBroker> brokers) {
        brokers.forEach(SimBroker::start);
        brokers.forEach(broker -> atSavePoint(broker, () -> brokers.forEach(this::end)));
        world.runFor(3);
        brokers.forEach(this::end);
    }

    private void atSavePoint(SimBroker broker, Runnable crash) {
        broker.disk().crashAtOperation(random.nextInt(DISK_OPERATIONS), crash);
    }

    private void pause(SimBroker broker) {
        SimProcess process = broker.process();
        if (process != null) {
            process.halt();
            after(random.nextInt(MAX_DELAY_MS), process::resume);
        }
    }

    private void crash(SimBroker broker) {
        end(broker);
        after(random.nextInt(random.nextBoolean() ? MAX_DELAY_MS : 100), broker::start);
    }

    private void end(SimBroker broker) {
        if (random.nextBoolean()) {
            broker.losePower();
        } else {
            broker.kill();
        }
    }

    private void after(long ms, Runnable action) {
        planned++;
        world.after(ms * SimWorld.MILLIS, () -> {
            planned--;
            action.run();
        });
    }
}
