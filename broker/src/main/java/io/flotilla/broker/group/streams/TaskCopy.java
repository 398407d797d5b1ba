package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.TaskId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a streams group assigns: a task in one role. */
public record TaskCopy(TaskId task, Role role) implements Comparable<TaskCopy> {
    /** What a member does with a task. */
    public enum Role {
        /** Processes its input. One member of the group does. */
        ACTIVE,
        /** Keeps a copy of its state up to date. */
        STANDBY,
        /** Builds a copy of its state, and becomes active once that has caught up. */
        WARMUP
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

    /** Returns the same task in a role. */
    TaskCopy as(Role other) {
        return new TaskCopy(task, other);
    }

    /** Returns the task in another role that passes the test, if this is a standby or a warm-up. */
    Optional<TaskCopy> successor(Predicate<TaskCopy> wanted) {
        return role == Role.ACTIVE
                ? Optional.empty()
                : Stream.of(Role.values())
                        .filter(other -> other != role)
                        .map(this::as)
                        .filter(wanted)
                        .findFirst();
    }

    /** Reverses {@link #list} for all roles. */
    static <E> SortedSet<TaskCopy> parse(
            List<E> active,
            List<E> standby,
            List<E> warmup,
            Function<E, String> subtopology,
            Function<E, List<Integer>> partitions) {
        SortedSet<TaskCopy> copies = new TreeSet<>();
        for (Role role : Role.values()) {
            for (E element : switch (role) {
                case ACTIVE -> active;
                case STANDBY -> standby;
                case WARMUP -> warmup;
            }) {
                for (int partition : partitions.apply(element)) {
                    copies.add(new TaskCopy(new TaskId(subtopology.apply(element), partition), role));
                }
            }
        }
        return copies;
    }
}
