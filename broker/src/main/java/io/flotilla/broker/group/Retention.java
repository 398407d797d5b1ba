package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.GroupState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Walks all groups to forget what is no longer wanted: expired offsets, offsets of deleted topics, and groups that have
 * neither members nor offsets.
 */
final class Retention {
    private static final String CHECK = "retention";

    private final GroupIds ids;
    private final Offsets offsets;
    private final GroupSettings settings;
    private final Timers timers;
    private final GroupWalks walks;

    Retention(GroupIds ids, Offsets offsets, GroupSettings settings, Timers timers, GroupWalks walks) {

        this.ids = ids;
        this.offsets = offsets;
        this.settings = settings;
        this.timers = timers;
        this.walks = walks;
    }

    /** Begins the regular checks. */
    void start() {
        timers.schedule(CHECK, settings.offsetsCheckIntervalMs(), () -> {
            expire();
            start();
            return Outcome.read(null);
        });
    }

    void expire() {
        walks.walk(this::expired);
    }

    void forgetTopics(Map<String, UUID> topics) {
        walks.walk(group -> {
            List<MachineRecord> records = new ArrayList<>();
            // By the group's topics, so that a turn's cost does not grow with the number of deleted ones.
            for (String name : group.offsets.topics().keySet()) {
                if (topics.containsKey(name)) {
                    records.addAll(offsets.forgetTopic(group, name, topics.get(name)));
                }
            }
            return records;
        });
    }

    private List<MachineRecord> expired(Group group) {
        List<MachineRecord> records = offsets.forgetExpired(group);
        boolean nothingLeft = records.size() == group.offsets.size() && !offsets.hasPending(group);
        GroupType type = ids.typeOf(group.id);
        if (type != null && (!type.commitsOffsets() || type.hasMembers(group.id))) {
            return records;
        }
        if (nothingLeft && group.state() == GroupState.EMPTY && group.pending().isEmpty()) {
            records.addAll(type == null ? List.of() : type.tombstones(group.id));
            records.add(GroupRecords.groupTombstone(group.id));
        }
        return records;
    }
}
