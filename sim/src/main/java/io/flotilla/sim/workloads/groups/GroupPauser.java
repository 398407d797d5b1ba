package io.flotilla.sim.workloads.groups;

import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Pauses a group now and then. The workload's checks then show that no pause loses a commit or leaves a partition without a reader. */
@NullMarked
final class GroupPauser {
    private static final int PAUSES_ONE_IN = 5;
    private static final int INTERVAL_MS = 3_000;

    private final SimClient client;
    private final GroupWorkload.Shared shared;
    private final RandomGenerator random;
    private boolean calm;

    GroupPauser(SimClient client, GroupWorkload.Shared shared) {
        this.client = client;
        this.shared = shared;
        this.random = client.process().newGenerator();
    }

    void start() {
        client.after(random.nextInt(INTERVAL_MS), this::alter);
    }

    /** Only resumes from now on. It repeats that, because a pause that timed out may still arrive. */
    void conclude() {
        calm = true;
    }

    private void alter() {
        boolean paused = !calm && random.nextInt(PAUSES_ONE_IN) == 0;
        client.call(
                1 + random.nextInt(shared.brokers()),
                ConfigRequests.group(shared.group(), Map.of("paused", Boolean.toString(paused))),
                IncrementalAlterConfigsResponse.class,
                INTERVAL_MS,
                response -> start());
    }
}
