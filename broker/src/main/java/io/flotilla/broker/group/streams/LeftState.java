package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.TaskId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.pcollections.PSortedSet;
import org.pcollections.PVector;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * The tasks whose state departed members left on their processes' disks. A restarted process keeps its id but has new members, and
 * those before Kafka 4.4 do not report their state, so this is all that lets the assignor give it its tasks back. Only a hint, and never written to
 * the log. Immutable.
 *
 * @param entries one for each process, the oldest first
 */
record LeftState(PVector<Entry> entries) {
    static final LeftState NONE = new LeftState(TreePVector.empty());

    private static final int MAX_PROCESSES = 1_000;
    private static final int MAX_TASKS = 20_000;

    /** @param returned whether a member of the process has joined since; the next departure then starts a new entry */
    record Entry(String processId, PSortedSet<TaskId> tasks, boolean returned) {}

    LeftState departed(String processId, Collection<TaskId> tasks) {
        if (tasks.isEmpty()) {
            return this;
        }
        int index = indexOf(processId);
        PSortedSet<TaskId> earlier = index < 0 || entries.get(index).returned()
                ? TreePSet.empty()
                : entries.get(index).tasks();
        PVector<Entry> next =
                (index < 0 ? entries : entries.minus(index)).plus(new Entry(processId, earlier.plusAll(tasks), false));
        int total = next.stream().mapToInt(entry -> entry.tasks().size()).sum();
        while (next.size() > MAX_PROCESSES || total > MAX_TASKS) {
            total -= next.get(0).tasks().size();
            next = next.minus(0);
        }
        return new LeftState(next);
    }

    LeftState joined(String processId) {
        int index = indexOf(processId);
        return index < 0
                ? this
                : new LeftState(entries.with(
                        index, new Entry(processId, entries.get(index).tasks(), true)));
    }

    Map<String, Set<TaskId>> byProcess() {
        Map<String, Set<TaskId>> byProcess = new HashMap<>();
        entries.forEach(entry -> byProcess.put(entry.processId(), entry.tasks()));
        return byProcess;
    }

    private int indexOf(String processId) {
        return entries.stream().map(Entry::processId).toList().indexOf(processId);
    }
}
