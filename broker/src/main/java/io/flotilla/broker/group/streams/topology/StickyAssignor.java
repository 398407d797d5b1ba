package io.flotilla.broker.group.streams.topology;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assigns tasks to members, as a pure function. In order of priority:
 *
 * <ol>
 *   <li>Each task is active once. A stateful one has as many standbys as asked for, or as there are other processes. No process has two
 *       copies of a task.
 *   <li>The members' numbers of active tasks differ by one at most.
 *   <li>An active task stays where it is, or else goes to a process that has its state.
 *   <li>Standbys stay where they are, unless moving one evens out the members' loads.
 * </ol>
 */
public final class StickyAssignor {
    /** The tasks of one member. */
    public record Assignment(SortedSet<TaskId> active, SortedSet<TaskId> standby) {}

    /**
     * One thread of an application.
     *
     * @param previous may overlap with those of others, and name tasks that are gone
     */
    public record Member(String id, String processId, Assignment previous) {}

    /** Tasks of one subtopology are far apart in this order, so a member that keeps a prefix keeps some of each. */
    private static final Comparator<TaskId> INTERLEAVED =
            Comparator.comparingInt(TaskId::partition).thenComparing(TaskId::subtopology);

    /** Ties go to each process's first member before any second one, which spreads few tasks over many processes. */
    private static final Comparator<Slot> BY_LOAD = Comparator.comparingInt(Slot::load)
            .thenComparingInt(slot -> slot.rank)
            .thenComparing(slot -> slot.member.processId());

    private final List<Slot> slots = new ArrayList<>();
    /** Holds all slots. A slot leaves it while its load changes. */
    private final TreeSet<Slot> byLoad = new TreeSet<>(BY_LOAD);

    private final SortedMap<String, Instance> processes = new TreeMap<>();
    /** The processes that have local state of a task. */
    private final Map<TaskId, List<Instance>> stateAt = new HashMap<>();

    private final int activeShare;
    /** How many more members may have one active task beyond {@link #activeShare}. */
    private int spareActives;

    /** One process of the application. */
    private static final class Instance {
        final List<Slot> slots = new ArrayList<>();
        final Set<TaskId> copies = new HashSet<>();
    }

    private static final class Slot {
        final Member member;
        final Instance process;
        final int rank;
        final SortedSet<TaskId> active = new TreeSet<>();
        final SortedSet<TaskId> standby = new TreeSet<>();

        Slot(Member member, Instance process) {
            this.member = member;
            this.process = process;
            this.rank = process.slots.size();
        }

        int load() {
            return active.size() + standby.size();
        }
    }

    private StickyAssignor(List<Member> members, Map<String, Set<TaskId>> storedState, int tasks) {
        for (Member member : members) {
            Instance process = processes.computeIfAbsent(member.processId(), id -> new Instance());
            Slot slot = new Slot(member, process);
            process.slots.add(slot);
            slots.add(slot);
            byLoad.add(slot);
        }
        processes.forEach((id, process) -> {
            Set<TaskId> state = new TreeSet<>(storedState.getOrDefault(id, Set.of()));
            for (Slot slot : process.slots) {
                state.addAll(slot.member.previous().active());
                state.addAll(slot.member.previous().standby());
            }
            state.forEach(task ->
                    stateAt.computeIfAbsent(task, first -> new ArrayList<>()).add(process));
        });
        this.activeShare = tasks / members.size();
        this.spareActives = tasks % members.size();
    }

    /**
     * Returns the assignment of each member by its id.
     *
     * @param standbys how many copies of each stateful task to keep beside the active one
     * @param storedState by process id, tasks whose state a process may have on disk although none of its members has them
     */
    public static SortedMap<String, Assignment> assign(
            List<Layout.Tasks> subtopologies,
            int standbys,
            List<Member> members,
            Map<String, Set<TaskId>> storedState) {
        SortedMap<String, Assignment> assignments = new TreeMap<>();
        if (members.isEmpty()) {
            return assignments;
        }
        SortedSet<TaskId> all = tasks(subtopologies, subtopology -> true);
        SortedSet<TaskId> stateful = tasks(subtopologies, Layout.Tasks::stateful);
        StickyAssignor assignor = new StickyAssignor(members, storedState, all.size());
        assignor.assignActives(all, stateful);
        assignor.assignStandbys(stateful, Math.min(standbys, assignor.processes.size() - 1));
        assignor.balanceStandbys();
        assignor.slots.forEach(slot -> assignments.put(slot.member.id(), new Assignment(slot.active, slot.standby)));
        return assignments;
    }

    private static SortedSet<TaskId> tasks(List<Layout.Tasks> subtopologies, Predicate<Layout.Tasks> wanted) {
        SortedSet<TaskId> tasks = new TreeSet<>();
        for (Layout.Tasks subtopology : subtopologies) {
            for (int partition = 0; wanted.test(subtopology) && partition < subtopology.count(); partition++) {
                tasks.add(new TaskId(subtopology.subtopology(), partition));
            }
        }
        return tasks;
    }

    private void assignActives(SortedSet<TaskId> all, Set<TaskId> stateful) {
        SortedSet<TaskId> open = new TreeSet<>(all);
        for (Slot slot : slots) {
            for (TaskId task :
                    slot.member.previous().active().stream().sorted(INTERLEAVED).toList()) {
                if (hasCapacity(slot) && open.remove(task)) {
                    addActive(slot, task);
                }
            }
        }
        // A task whose state is in one process only must get that place before tasks that have a choice.
        List<TaskId> withState = open.stream()
                .filter(stateful::contains)
                .sorted(Comparator.comparingInt(task -> stateAt(task).size()))
                .toList();
        for (TaskId task : withState) {
            Slot slot = nearState(task, this::hasCapacity);
            if (slot != null) {
                open.remove(task);
                addActive(slot, task);
            }
        }
        // While a task is open, the least loaded member has capacity.
        open.forEach(task -> addActive(byLoad.first(), task));
    }

    private void assignStandbys(SortedSet<TaskId> stateful, int standbys) {
        Map<TaskId, Integer> placed = new HashMap<>();
        for (Slot slot : slots) {
            for (TaskId task : slot.member.previous().standby()) {
                if (stateful.contains(task) && lacks(slot, task) && placed.getOrDefault(task, 0) < standbys) {
                    placed.merge(task, 1, Integer::sum);
                    add(slot, slot.standby, task);
                }
            }
        }
        for (TaskId task : stateful) {
            for (int copy = placed.getOrDefault(task, 0); copy < standbys; copy++) {
                Slot near = nearState(task, slot -> lacks(slot, task));
                Slot slot = near != null ? near : leastLoaded(candidate -> lacks(candidate, task));
                add(slot, slot.standby, task);
            }
        }
    }

    /** Every move lowers the sum of the squared loads, so this ends. */
    private void balanceStandbys() {
        boolean moved = true;
        while (moved) {
            moved = false;
            for (Slot from : slots) {
                for (TaskId task : List.copyOf(from.standby)) {
                    Slot to = leastLoaded(slot -> slot.process == from.process || lacks(slot, task));
                    if (to.load() + 1 < from.load()) {
                        removeStandby(from, task);
                        add(to, to.standby, task);
                        moved = true;
                    }
                }
            }
        }
    }

    /** Returns the best member among those whose process has the task's state: one that ran its standby, or else the least loaded. */
    private @Nullable Slot nearState(TaskId task, Predicate<Slot> allowed) {
        Comparator<Slot> standbyFirst =
                Comparator.comparing(slot -> !slot.member.previous().standby().contains(task));
        return stateAt(task).stream()
                .flatMap(process -> process.slots.stream())
                .filter(allowed)
                .min(standbyFirst.thenComparing(BY_LOAD))
                .orElse(null);
    }

    private Slot leastLoaded(Predicate<Slot> allowed) {
        return byLoad.stream().filter(allowed).findFirst().orElseThrow();
    }

    private List<Instance> stateAt(TaskId task) {
        return stateAt.getOrDefault(task, List.of());
    }

    private boolean hasCapacity(Slot slot) {
        return slot.active.size() < activeShare + (spareActives > 0 ? 1 : 0);
    }

    private static boolean lacks(Slot slot, TaskId task) {
        return !slot.process.copies.contains(task);
    }

    private void addActive(Slot slot, TaskId task) {
        if (slot.active.size() == activeShare) {
            spareActives--;
        }
        add(slot, slot.active, task);
    }

    private void add(Slot slot, Set<TaskId> role, TaskId task) {
        byLoad.remove(slot);
        role.add(task);
        slot.process.copies.add(task);
        byLoad.add(slot);
    }

    private void removeStandby(Slot slot, TaskId task) {
        byLoad.remove(slot);
        slot.standby.remove(task);
        slot.process.copies.remove(task);
        byLoad.add(slot);
    }
}
