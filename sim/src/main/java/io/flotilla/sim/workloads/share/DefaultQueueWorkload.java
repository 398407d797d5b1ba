package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a share group without settings loses no job: each one is accepted, is rejected, or has a whole copy in the built-in
 * dead-letter topic, from which a redrive can return it.
 */
@NullMarked
public final class DefaultQueueWorkload implements Workload {
    private final ShareWorkload group;
    private final DeadLetterCheck check;
    private int exhausted;

    /** Takes over a share group that reads {@code topic}: this starts and concludes it. */
    public DefaultQueueWorkload(SimClient client, int brokers, ShareWorkload group, String topic, Oracle oracle) {
        Partition letters = new Partition(new BuiltInDeadLetterTopic(topic, ShareWorkload.GROUP).name(), 0);
        this.group = group;
        this.check = new DeadLetterCheck(client, brokers, letters, oracle, group::ledger);
        check.requireCopies();
        group.onDiscarded((source, offset) -> {
            if (!group.ledger(source).isRejected(offset)) {
                exhausted++;
                check.require(source, offset);
            }
        });
    }

    /** Returns how many jobs the group has passed that no member accepted or rejected. */
    public int exhausted() {
        return exhausted;
    }

    @Override
    public void start() {
        group.start();
        check.start();
    }

    @Override
    public void conclude() {
        group.conclude();
    }

    @Override
    public @Nullable String unfinished() {
        String unread = check.unfinished();
        return unread == null ? group.unfinished() : unread;
    }
}
