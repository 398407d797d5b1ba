package io.flotilla.sim.world;

import io.flotilla.broker.env.ClientTurns;
import io.flotilla.broker.env.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An event loop in virtual time. Each turn runs what was submitted before it, and is one pass for the broker's own {@link ClientTurns}. It
 * takes a few microseconds, or what its clients' steps cost.
 */
final class SimLoop implements EventLoop {
    private static final long TURN_NANOS = 2_000;

    private final SimWorld world;
    private final SimProcess process;
    private final Queue<Runnable> ready = new ArrayDeque<>();
    private final ClientTurns turns;
    private boolean planned;

    /** When the steps that have run are paid for. No turn starts earlier. */
    private long busyUntil;

    SimLoop(SimWorld world, SimProcess process) {
        this.world = world;
        this.process = process;
        this.turns = new ClientTurns(this::nanoTime, step -> {
            if (process.isAlive()) {
                process.run(step);
            }
        });
    }

    @Override
    public boolean inEventLoop() {
        return world.currentLoop() == this;
    }

    /** Fails the simulation itself, because a future could swallow an exception. Oracles run outside the process. */
    @Override
    public void checkAccess() {
        if (!inEventLoop() && world.current() == process) {
            world.fail(process.name() + " used a replica off its loop", new IllegalStateException("called here"));
        }
    }

    @Override
    public void execute(Runnable task) {
        if (process.isAlive()) {
            if (!inEventLoop()) {
                process.countHandOver(!planned);
            }
            ready.add(task);
            wake();
        }
    }

    @Override
    public void executeLazily(Runnable task) {
        if (process.isAlive()) {
            process.countHandOver(false);
            ready.add(task);
        }
    }

    @Override
    public boolean defersClients() {
        return turns.defers();
    }

    @Override
    public void runForClient(Object kind, Runnable step) {
        turns.run(kind, () -> {
            step.run();
            charge();
        });
    }

    ClientTurns turns() {
        return turns;
    }

    /** Keeps the loop busy for what a client's step has cost. */
    void charge() {
        busyUntil = nanoTime() + process.nextStepCost();
    }

    private long nanoTime() {
        return Math.max(world.now(), busyUntil);
    }

    @Override
    public Timer schedule(Runnable task, long delayMs) {
        // A task that is due may still wait for its turn when it is cancelled.
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable unlessCancelled = () -> {
            if (!cancelled.get()) {
                task.run();
            }
        };
        EventQueue.Event event =
                world.after(process.trueDuration(delayMs * SimWorld.MILLIS), () -> runNow(unlessCancelled));
        return () -> {
            cancelled.set(true);
            event.cancel();
        };
    }

    /** Plans a turn, unless one is planned or the process is halted. */
    void wake() {
        if (!planned && (!ready.isEmpty() || turns.hasWaiting()) && !process.isHalted()) {
            planned = true;
            world.after(Math.max(TURN_NANOS, busyUntil - world.now()), () -> {
                planned = false;
                turn();
            });
        }
    }

    /** Runs a task that came from outside at this moment, after those that wait already. Only while no other code runs. */
    void runNow(Runnable task) {
        if (process.isAlive()) {
            ready.add(task);
            if (!planned) {
                turn();
            }
        }
    }

    private void turn() {
        if (!process.isAlive() || process.isHalted()) {
            return;
        }
        if (world.now() < busyUntil) {
            wake();
            return;
        }
        world.enter(process, this);
        turns.passStarted();
        for (int left = ready.size(); left > 0 && process.isAlive(); left--) {
            process.run(ready.remove());
        }
        turns.runSlice();
        world.enter(null, null);
        process.ran(this);
        wake();
    }
}
