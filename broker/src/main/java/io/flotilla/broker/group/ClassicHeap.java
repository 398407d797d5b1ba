package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.offsets.PendingOffsets;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the heap of a machine's classic groups and offsets. Classic members come and go without records, so this adds up what commands
 * may take, and corrects the sum by measuring all groups from time to time.
 */
@NullMarked
final class ClassicHeap {
    private static final int MEASURE_INTERVAL_MS = 5_000;

    /** Reservations cause a measurement once they reach this, and an eighth of the last one. That bounds both the error and the work. */
    private static final long MIN_DRIFT_BYTES = 64 << 10;

    private final Map<String, Group> groups;
    private final GroupIds ids;
    private final PendingOffsets pending;
    private final HeapAccount account;
    private final Timers timers;

    /** The account holds the sum of these two. */
    private long measuredBytes;

    private long reservedBytes;
    private boolean scheduled;

    ClassicHeap(Map<String, Group> groups, GroupIds ids, PendingOffsets pending, HeapAccount account, Timers timers) {
        this.groups = groups;
        this.ids = ids;
        this.pending = pending;
        this.account = account;
        this.timers = timers;
    }

    /**
     * Makes room for a group to grow, before the command changes anything.
     *
     * @throws CoordinatorException if there is none
     */
    void reserve(String groupId, long growth) {
        if (growth <= 0) {
            return;
        }
        if (reservedBytes > Math.max(MIN_DRIFT_BYTES, measuredBytes / 8)) {
            measure();
        }
        boolean exists = groups.containsKey(groupId);
        long bytes = exists ? growth : growth + new Group(groupId).heapBytes();
        account.require(bytes, !exists && ids.typeOf(groupId) == null);
        account.add(bytes);
        reservedBytes += bytes;
        changed();
    }

    /** Arranges for a measurement, and for more of them while there are members whose sessions may end. */
    void changed() {
        if (scheduled) {
            return;
        }
        scheduled = true;
        timers.schedule(this, MEASURE_INTERVAL_MS, () -> {
            scheduled = false;
            measure();
            if (groups.values().stream().anyMatch(group -> !group.members().isEmpty() || !group.pending.isEmpty())) {
                changed();
            }
            return Outcome.read(false);
        });
    }

    void measure() {
        long bytes = pending.heapBytes();
        for (Group group : groups.values()) {
            bytes += group.heapBytes();
        }
        account.add(bytes - measuredBytes - reservedBytes);
        measuredBytes = bytes;
        reservedBytes = 0;
    }
}
