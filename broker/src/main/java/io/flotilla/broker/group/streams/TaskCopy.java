package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.TaskId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/** What a streams group assigns: a task in one role. */
public record TaskCopy(TaskId task, Role role) implements Comparable<TaskCopy> {
    /** What a member does with a task. */
    public enum Role {
        /** Processes its input. One member of the group does. */
        ACTIVE,
        /** Keeps a copy of its state up to date. */
        STANDBY
    }

    @Override
    public int compareTo(TaskCopy other) {
        return role != other.role ? role.compareTo(other.role) : task.compareTo(other.task);
    }

    /** Returns the tasks that have a role. */
    static SortedSet<TaskId> tasks(Collection<TaskCopy> copies, Role role) {
        SortedSet<TaskId> tasks = new TreeSet<>();
        copies.stream().filter(copy -> copy.role == role).forEach(copy -> tasks.add(copy.task));
        return tasks;
    }

    /** Returns the tasks that have a role as messages list them: one element for each subtopology, with its partitions. */
    static <E> List<E> list(Collection<TaskCopy> copies, Role role, BiFunction<String, List<Integer>, E> element) {
        SortedMap<String, List<Integer>> partitions = new TreeMap<>();
        for (TaskId task : tasks(copies, role)) {
            partitions
                    .computeIfAbsent(task.subtopology(), first -> new ArrayList<>())
                    .add(task.partition());
        }
        return partitions.entrySet().stream()
                .map(entry -> element.apply(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Reverses {@link #list} for both roles. */
    static <E> SortedSet<TaskCopy> parse(
            List<E> active, List<E> standby, Function<E, String> subtopology, Function<E, List<Integer>> partitions) {
        SortedSet<TaskCopy> copies = new TreeSet<>();
        for (Role role : Role.values()) {
            for (E element : role == Role.ACTIVE ? active : standby) {
                for (int partition : partitions.apply(element)) {
                    copies.add(new TaskCopy(new TaskId(subtopology.apply(element), partition), role));
                }
            }
        }
        return copies;
    }
}
