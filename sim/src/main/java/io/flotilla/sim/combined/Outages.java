package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.combined.CombinedPlan.Step;
import io.flotilla.sim.faults.PassingFaults;
import io.flotilla.sim.world.SimBroker;
import java.util.random.RandomGenerator;

/** Injects the plan's faults and clean stops at random moments. None destroys data. */
final class Outages {
    /** After the period and this time, every fault has ended. */
    static final int MAX_DURATION_MS = PassingFaults.MAX_DURATION_MS;

    private static final int FAULTS = 4;
    private static final int CLEAN_STOPS = 2;
    private static final int POLL_MS = 100;

    private final Stage stage;
    private final int periodMs;
    private final RandomGenerator random;

    /** @param periodMs the time in which the outages start */
    Outages(Stage stage, int periodMs) {
        this.stage = stage;
        this.periodMs = periodMs;
        this.random = stage.world().newRandom();
    }

    void start() {
        PassingFaults faults = new PassingFaults(stage.network(), stage.cluster());
        for (int i = 0; stage.plan().has(Step.FAULTS) && i < FAULTS; i++) {
            stage.after(random.nextInt(periodMs), faults::strike);
        }
        for (int i = 0; stage.plan().has(Step.CLEAN_STOPS) && i < CLEAN_STOPS; i++) {
            SimBroker broker = stage.cluster().broker(1 + random.nextInt(CombinedPlan.BROKERS));
            stage.after(random.nextInt(periodMs), () -> {
                broker.stop();
                restartOnceStopped(broker);
            });
        }
        if (stage.plan().has(Step.CRASH_AFTER_LETTER)) {
            long untilMs = stage.nowMs() + periodMs;
            stage.after(random.nextInt(periodMs / 2), () -> crashAfterLetter(letters(), untilMs));
        }
    }

    private void restartOnceStopped(SimBroker broker) {
        if (broker.isStopping()) {
            stage.after(POLL_MS, () -> restartOnceStopped(broker));
        } else {
            stage.findings().reach(Reached.STOPPED_CLEANLY);
            stage.after(random.nextInt(MAX_DURATION_MS), broker::start);
        }
    }

    /** Kills a partition's leader, if it has one, and restarts it soon. */
    void crashLeader(Partition partition) {
        Health.Leader leader = new Health(stage.cluster(), stage.network()).leader(partition);
        if (leader != null) {
            leader.broker().kill();
            stage.after(random.nextInt(MAX_DURATION_MS), leader.broker()::start);
        }
    }

    private void crashAfterLetter(long before, long untilMs) {
        if (letters() > before) {
            crashLeader(new Partition(Shop.TASKS, 0));
        } else if (stage.nowMs() < untilMs) {
            stage.after(1, () -> crashAfterLetter(before, untilMs));
        }
    }

    private long letters() {
        return Shop.LETTERS.stream().mapToLong(stage.oracle()::highWatermark).sum();
    }
}
