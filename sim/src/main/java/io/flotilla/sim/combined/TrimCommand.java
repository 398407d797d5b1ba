package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.util.List;
import java.util.Map;

/**
 * Moves the groups that a trim is about to pass to its first kept record. It mirrors the writes of {@code PassedGroups}, whose blocking
 * client cannot run in virtual time. On the admin's loop.
 */
record TrimCommand(Stage stage, Admin admin, Partition partition, long below) {
    private static final long LEASE_MS = 60_000;

    /** Returns the request that pauses a group until a time since the epoch. Zero ends that pause. */
    static IncrementalAlterConfigsRequest lease(String group, long untilMs) {
        return ConfigRequests.group(group, Map.of("paused.until.ms", String.valueOf(untilMs)));
    }

    void moveGroups(List<ShopGroup> groups, Runnable done) {
        groups.forEach(group -> group.audit().moving(partition, below));
        moveEach(groups, () -> {
            groups.forEach(group -> group.audit().trimming(partition, below));
            done.run();
        });
    }

    private void moveEach(List<ShopGroup> groups, Runnable done) {
        if (groups.isEmpty()) {
            done.run();
        } else {
            move(groups.getFirst(), false, () -> moveEach(groups.subList(1, groups.size()), done));
        }
    }

    /** The coordinator refuses the seek while a member reads, and only then does the group need a pause. */
    private void move(ShopGroup reader, boolean leased, Runnable done) {
        String group = reader.name();
        Runnable finish = leased ? () -> admin.configure(lease(group, 0), done) : done;
        admin.findListedOffset(group, partition, offset -> {
            if (offset < 0 || offset >= below) {
                finish.run();
                return;
            }
            Runnable moved = () -> {
                stage.world().note("the trim moves %s in %s from %d to %d".formatted(group, partition, offset, below));
                if (leased) {
                    stage.findings().reach(Reached.MOVED_RUNNING_GROUP);
                }
                finish.run();
            };
            admin.seek(group, Map.of(partition, below), moved, () -> pause(reader, () -> move(reader, true, done)));
        });
    }

    private void pause(ShopGroup reader, Runnable paused) {
        String group = reader.name();
        admin.describePause(
                group,
                status -> admin.configureUnlessRefused(
                        lease(group, status.nowMs() + LEASE_MS),
                        () -> admin.awaitPause(group, paused),
                        () -> new PauseCommand(stage, admin, reader).setStarts(() -> pause(reader, paused))));
    }
}
