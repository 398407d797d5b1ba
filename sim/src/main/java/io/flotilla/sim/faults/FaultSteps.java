package io.flotilla.sim.faults;

import io.flotilla.sim.world.SimWorld;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Schedules the steps of a fault that takes several. Times are in milliseconds. */
@NullMarked
final class FaultSteps {

    private final SimWorld world;
    private boolean stopped;

    FaultSteps(SimWorld world) {
        this.world = world;
    }

    void after(long ms, Runnable step) {
        world.after(ms * SimWorld.MILLIS, () -> {
            if (!stopped) {
                step.run();
            }
        });
    }

    /** Continues as soon as a condition holds, and after {@code maxMs} in any case. */
    void await(BooleanSupplier condition, long maxMs, Runnable step) {
        if (maxMs <= 0 || condition.getAsBoolean()) {
            step.run();
        } else {
            after(1, () -> await(condition, maxMs - 1, step));
        }
    }

    /** Takes no further step; healing undoes the earlier ones. */
    void stop() {
        stopped = true;
    }
}
