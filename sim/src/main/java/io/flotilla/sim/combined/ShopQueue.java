package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.share.QueueWorker;
import io.flotilla.sim.world.SimClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The workers of the shop's queue, one for each partition. */
final class ShopQueue {
    private record Running(SimClient client, QueueWorker worker) {}

    private final Stage stage;
    private final JobAudit audit;
    private final Map<Partition, Running> processes = new TreeMap<>();
    private int started;

    ShopQueue(Stage stage, JobAudit audit) {
        this.stage = stage;
        this.audit = audit;
    }

    /** Starts a partition's worker after a delay. */
    void start(Partition partition, int delayMs) {
        SimClient client = stage.newClient("worker" + ++started);
        var worker = new QueueWorker(
                client, CombinedPlan.BROKERS, Shop.QUEUE, List.of(Shop.TASKS, Shop.NEW_TASKS), partition, audit);
        processes.put(partition, new Running(client, worker));
        client.after(delayMs, worker::start);
    }

    boolean hasSubscribed() {
        return processes.values().stream().anyMatch(process -> process.worker().hasSubscribed());
    }

    /** Kills any worker, and starts its successor after a delay. */
    void restartOne(RandomGenerator random, int delayMs) {
        var victim = List.copyOf(processes.entrySet()).get(random.nextInt(processes.size()));
        stage.world().note("the worker of " + victim.getKey() + " is killed");
        victim.getValue().client().close();
        start(victim.getKey(), delayMs);
    }

    void stop() {
        processes.values().forEach(process -> process.client().close());
    }
}
