package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.Rebalances;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/** Visits all groups of a coordinator in turns of its loop. The groups and offsets that it examines bound a turn, and so does one batch. */
@NullMarked
final class GroupWalks {
    private static final int GROUPS_PER_TURN = 1_000;
    private static final int OFFSETS_PER_TURN = 10_000;

    private final Map<String, Group> groups;
    private final GroupIds ids;
    private final Timers timers;
    private final IntSupplier maxBatchBytes;
    private long walks;

    GroupWalks(Map<String, Group> groups, GroupContext context) {
        this.groups = groups;
        this.ids = context.ids();
        this.timers = context.timers();
        this.maxBatchBytes = context.maxBatchBytes();
    }

    /** Writes each group's records. It asks for a group again if they did not fit the turn. */
    void walk(Function<Group, List<MachineRecord>> recordsOf) {
        walk(recordsOf, () -> {});
    }

    /** Likewise, and runs {@code atEnd} in the last turn. */
    void walk(Function<Group, List<MachineRecord>> recordsOf, Runnable atEnd) {
        step("walk " + walks++, new ArrayDeque<>(ids.all()), recordsOf, atEnd);
    }

    private void step(String key, Deque<String> left, Function<Group, List<MachineRecord>> recordsOf, Runnable atEnd) {
        timers.schedule(key, 0, () -> {
            List<MachineRecord> records = turn(left, recordsOf);
            if (left.isEmpty()) {
                atEnd.run();
            } else {
                step(key, left, recordsOf, atEnd);
            }
            return new Outcome<>(records, null);
        });
    }

    /** As much as fits one batch. Records of a group are independent of each other, so it may be cut anywhere. */
    private List<MachineRecord> turn(Deque<String> left, Function<Group, List<MachineRecord>> recordsOf) {
        List<MachineRecord> records = new ArrayList<>();
        int room = Math.min(maxBatchBytes.getAsInt(), MachineHost.SHARED_BATCH_BYTES) - Rebalances.BATCH_OVERHEAD_BYTES;
        int examined = 0;
        for (int i = 0; i < GROUPS_PER_TURN && examined < OFFSETS_PER_TURN && !left.isEmpty(); i++) {
            String id = left.element();
            Group group = groups.get(id);
            if (group == null && ids.typeOf(id) != null) {
                group = new Group(id); // It has no offsets.
            }
            for (MachineRecord record : group == null ? List.<MachineRecord>of() : recordsOf.apply(group)) {
                room -= record.maxSizeInBatch();
                if (room < 0) {
                    if (records.isEmpty()) {
                        left.clear(); // Not even one fits, nor will it before the topic's limit is raised.
                    }
                    return records;
                }
                records.add(record);
            }
            examined += group == null ? 0 : group.offsets.size();
            left.poll();
        }
        return records;
    }
}
