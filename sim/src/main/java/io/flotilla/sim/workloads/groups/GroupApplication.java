package io.flotilla.sim.workloads.groups;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.PartitionReader;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Decides where a group's member starts and what it commits. The member calls it on its client's loop. */
@NullMarked
public interface GroupApplication {
    /** Commits every position, and reads a partition without an offset from its first record. */
    GroupApplication PLAIN = new GroupApplication() {};

    /** Comes before the member takes partitions under this id and epoch, and may repeat. Epoch 0 means that it has yet to join. */
    default void joined(String memberId, int epoch) {}

    /** The member subscribes by a pattern, and not by the topics' names. Comes before it joins. */
    default void usesPattern() {}

    /** The member has taken a partition, and asks for its offset next. */
    default void taken(Partition partition) {}

    /**
     * Starts the reader of a partition that the member has taken.
     *
     * @param committed the group's offset, or -1
     * @param owned whether the member has kept the partition since this call
     */
    default void start(Partition partition, long committed, PartitionReader reader, BooleanSupplier owned) {
        reader.start(Math.max(0, committed));
    }

    default void released(Partition partition) {}

    /** Whether the member may commit its position now. */
    default boolean commits(Partition partition) {
        return true;
    }

    /** The coordinator has acknowledged a commit. */
    default void committed(Partition partition) {}
}
