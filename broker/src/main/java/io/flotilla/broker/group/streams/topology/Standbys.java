package io.flotilla.broker.group.streams.topology;

import io.flotilla.broker.group.streams.topology.Slots.Instance;
import io.flotilla.broker.group.streams.topology.Slots.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Places the standbys around the active and warm-up tasks. */
final class Standbys {
    private final Slots slots;

    /** The processes that have a copy of a task, in any role. */
    private final Map<TaskId, List<Instance>> copies = new HashMap<>();

    private Standbys(Slots slots) {
        this.slots = slots;
        for (Slot slot : slots.all) {
            slot.active.forEach(task -> copies(task).add(slot.process));
            slot.warmup.forEach(task -> copies(task).add(slot.process));
        }
    }

    /** Gives each task so many standbys, or one in every process without a copy. */
    static void place(Slots slots, SortedSet<TaskId> stateful, int wanted) {
        Standbys standbys = new Standbys(slots);
        standbys.keepPrevious(stateful, wanted);
        // A warm-up counts as a copy here, because the task's owner can become the standby once the task has moved.
        int copies = 1 + Math.min(wanted, slots.processes.size() - 1);
        stateful.forEach(task -> standbys.fillUp(task, copies));
        standbys.improve();
    }

    private void keepPrevious(Set<TaskId> stateful, int wanted) {
        Map<TaskId, Integer> kept = new HashMap<>();
        for (Slot slot : slots.all) {
            for (TaskId task : slot.member.previous().standby()) {
                if (stateful.contains(task)
                        && !copies(task).contains(slot.process)
                        && kept.merge(task, 1, Integer::sum) <= wanted) {
                    add(slot, task);
                }
            }
        }
    }

    private void fillUp(TaskId task, int wantedCopies) {
        while (copies(task).size() < wantedCopies) {
            Predicate<Slot> allowed = bestPlaces(task, null);
            Slot near = slots.nearState(task, allowed);
            add(near != null ? near : slots.leastLoaded(allowed), task);
        }
    }

    /** Every move spreads a task over more racks, or keeps its spread and lowers the sum of the squared loads, so this ends. */
    private void improve() {
        boolean moved = true;
        while (moved) {
            moved = false;
            for (Slot from : slots.all) {
                for (TaskId task : List.copyOf(from.standby)) {
                    Predicate<Slot> allowed = bestPlaces(task, from.process);
                    Slot to = slots.leastLoaded(allowed);
                    if (!allowed.test(from) || to.load() + 1 < from.load()) {
                        remove(from, task);
                        add(to, task);
                        moved = true;
                    }
                }
            }
        }
    }

    /** Returns the members whose process has no copy and adds the most racks. The copy in {@code moving} does not count. */
    private Predicate<Slot> bestPlaces(TaskId task, @Nullable Instance moving) {
        List<Instance> others = new ArrayList<>(copies(task));
        others.remove(moving);
        if (others.get(0).racks().isEmpty()) {
            return slot -> !others.contains(slot.process);
        }
        int most = slots.processes.values().stream()
                .mapToInt(process -> newRacks(process, others))
                .max()
                .orElseThrow();
        return slot -> !others.contains(slot.process) && newRacks(slot.process, others) == most;
    }

    /** Counts the tags for which the process has a value that none of the others has. */
    private static int newRacks(Instance process, List<Instance> others) {
        int count = 0;
        for (int tag = 0; tag < process.racks().size(); tag++) {
            String rack = process.racks().get(tag);
            boolean isNew = !rack.isEmpty();
            for (Instance other : others) {
                isNew &= !rack.equals(other.racks().get(tag));
            }
            count += isNew ? 1 : 0;
        }
        return count;
    }

    private List<Instance> copies(TaskId task) {
        return copies.computeIfAbsent(task, first -> new ArrayList<>());
    }

    private void add(Slot slot, TaskId task) {
        slot.standby.add(task);
        copies(task).add(slot.process);
        slots.addLoad(slot, 1);
    }

    private void remove(Slot slot, TaskId task) {
        slot.standby.remove(task);
        copies(task).remove(slot.process);
        slots.addLoad(slot, -1);
    }
}
