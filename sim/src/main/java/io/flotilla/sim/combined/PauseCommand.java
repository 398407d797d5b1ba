package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.combined.GroupAudit.Pause;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.message.FirstOffsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Pauses a group for a while. {@link Pause#COMMAND} mirrors the writes of {@code GroupPause.start}, whose blocking client cannot run in
 * virtual time. On the admin's loop.
 */
record PauseCommand(Admin admin, String group, int durationMs) {

    /** @param partitions those of the group's topics that exist */
    void run(Pause kind, GroupAudit audit, List<Partition> partitions, Runnable resumed) {
        Runnable pause = () -> {
            audit.pausing(kind);
            run(() -> {
                audit.pausing(null);
                resumed.run();
            });
        };
        if (kind == Pause.ADMIN_API) {
            pause.run();
            return;
        }
        Map<Partition, Long> starts = new TreeMap<>();
        for (Partition partition : partitions) {
            admin.findEnds(partition, (start, _) -> {
                starts.put(partition, start);
                if (starts.size() == partitions.size()) {
                    partitions.forEach(audit::pinning);
                    admin.commit(group, FirstOffsets.MEMBER_ID, starts, pause);
                }
            });
        }
    }

    /** Changes only the setting, which is all that a share group needs. */
    void run(Runnable resumed) {
        set(true, () -> admin.client().after(durationMs, () -> set(false, resumed)));
    }

    void set(boolean paused, Runnable done) {
        admin.client().world().note("the operator " + (paused ? "pauses " : "resumes ") + group);
        admin.configure(ConfigRequests.group(group, Map.of("paused", String.valueOf(paused))), done);
    }
}
