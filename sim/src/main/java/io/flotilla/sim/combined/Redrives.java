package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import java.util.List;
import java.util.random.RandomGenerator;

/** Runs one redrive after the other while the queue has dead letters, and interrupts some. */
final class Redrives {
    private static final int MAX_PAUSE_MS = 3_000;
    private static final int LAST_PAUSE_MS = 700;

    private final Stage stage;
    private final JobAudit audit;
    private final RandomGenerator random;
    private int count;
    private boolean running;
    private boolean concluded;
    private boolean stopped;

    Redrives(Stage stage, JobAudit audit) {
        this.stage = stage;
        this.audit = audit;
        this.random = stage.world().newRandom();
    }

    void start() {
        running = false;
        stage.after(concluded ? LAST_PAUSE_MS : random.nextInt(MAX_PAUSE_MS), this::run);
    }

    private void run() {
        if (stopped) {
            return;
        }
        List<Partition> partitions = Shop.LETTERS.stream()
                .filter(partition -> stage.oracle().highWatermark(partition) > 0)
                .toList();
        if (partitions.isEmpty()) {
            start();
            return;
        }
        running = true;
        var command = new RedriveCommand(stage, stage.newClient("redrive" + ++count), audit, this::start);
        if (!concluded && stage.plan().has(CombinedPlan.Step.INTERRUPTED_REDRIVES) && random.nextBoolean()) {
            // A transaction takes about ten round trips.
            command.interruptAfter(random.nextInt(20 + 15 * stage.plan().roundTripMs()));
        }
        command.start(partitions);
    }

    /** Interrupts no further redrive. */
    void conclude() {
        concluded = true;
    }

    /** Starts no further redrive. */
    void stop() {
        stopped = true;
    }

    boolean isRunning() {
        return running;
    }
}
