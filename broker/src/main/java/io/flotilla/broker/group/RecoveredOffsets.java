package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.group.offsets.PositionEvent;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.internaltopic.Recoveries.Check;
import io.flotilla.broker.internaltopic.Rewinds;
import io.flotilla.broker.internaltopic.Rewinds.Unchecked;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps committed offsets within the records that a recovery has left. Lives on the coordinator's loop. */
@NullMarked
final class RecoveredOffsets implements Rewinds.Positions {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredOffsets.class);

    private final Map<String, Group> groups;
    private final PendingOffsets pending;
    private final Supplier<MetadataImage> metadata;
    private final Recoveries recoveries;
    private final Rewinds rewinds;

    RecoveredOffsets(Map<String, Group> groups, PendingOffsets pending, GroupPlugins plugins, Timers timers) {
        this.groups = groups;
        this.pending = pending;
        this.metadata = plugins.metadata();
        this.recoveries = plugins.recoveries();
        this.rewinds = new Rewinds(recoveries, timers, this);
    }

    /** Returns the {@link CommittedOffset#term} for a commit. */
    PositionTerm term(TopicPartition partition) {
        return recoveries.term(new PartitionId(partition.topicId(), partition.partition()));
    }

    /** Starts to check the offsets of all groups. */
    void checkAll() {
        rewinds.check(groups.keySet());
    }

    /** @throws CoordinatorException COORDINATOR_LOAD_IN_PROGRESS, which clients retry, while the offset awaits its check */
    void requireChecked(String groupId, String topic, int partition, CommittedOffset offset) {
        if (check(groupId, topic, partition, offset) != null) {
            throw rewinds.postpone(groupId);
        }
    }

    /** The same for all offsets of a group. */
    void requireChecked(String groupId) {
        if (!unchecked(groupId).isEmpty()) {
            throw rewinds.postpone(groupId);
        }
    }

    @Override
    public int count(String groupId) {
        Group group = groups.get(groupId);
        return group == null ? 0 : group.offsets.size();
    }

    @Override
    public List<Unchecked> unchecked(String groupId) {
        Group group = groups.get(groupId);
        List<Unchecked> unchecked = new ArrayList<>();
        if (group != null) {
            group.offsets
                    .topics()
                    .forEach((topic, partitions) -> partitions.forEach((partition, offset) -> {
                        Check check = check(groupId, topic, partition, offset);
                        if (check != null) {
                            unchecked.add(new Unchecked(check, end -> limit(group, topic, offset, check, end)));
                        }
                    }));
        }
        return unchecked;
    }

    /** An offset waits for the end of a transaction that would replace it, because any record drops the pending offset. */
    private @Nullable Check check(String groupId, String name, int number, CommittedOffset offset) {
        TopicInfo topic = metadata.get().topic(name);
        if (topic == null || !offset.isFor(topic.id())) {
            return null;
        }
        PartitionId partition = new PartitionId(topic.id(), number);
        Check check = recoveries.check(partition, offset.term(), offset.commitTimestamp(), recoveries.term(partition));
        return check == null || pending.contains(groupId, name, number) ? null : check;
    }

    private static Optional<MachineRecord> limit(
            Group group, String topic, CommittedOffset offset, Check check, long end) {
        int partition = check.partition().partition();
        CommittedOffset moved =
                Objects.requireNonNull(Positions.after(offset, new PositionEvent.Recovery(end, check.term())));
        if (moved.offset() == offset.offset()) {
            group.offsets.replace(topic, partition, moved);
            return Optional.empty();
        }
        LOG.info(
                "Group {} moves back in {}-{} from offset {} to {}, where the log continues after losing records",
                group.id,
                topic,
                partition,
                offset.offset(),
                end);
        return Optional.of(GroupRecords.copiedOffset(
                group.id, topic, partition, moved, group.offsets.safeOffset(topic, partition)));
    }
}
