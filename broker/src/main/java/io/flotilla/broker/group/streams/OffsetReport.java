package io.flotilla.broker.group.streams;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.group.streams.topology.Lag;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.TaskOffset;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How much state one member says it has. Each figure is a sum over a task's changelogs. Immutable.
 *
 * @param reports false for a client of version 0, which sends no offsets
 * @param offsets how far its process has each task's state; clients leave out the tasks that they run
 * @param ends where the changelogs end, for the tasks that it restores. A client learns an end only by reading a record.
 * @param advancedMs when each of its warm-ups began or last advanced
 * @param stalled the warm-ups that have not advanced for too long
 */
record OffsetReport(
        boolean reports,
        Map<TaskId, Long> offsets,
        Map<TaskId, Long> ends,
        Map<TaskId, Long> advancedMs,
        Set<TaskId> stalled) {
    /** Of a member that this coordinator has not heard from. */
    static final OffsetReport NONE = new OffsetReport(true, Map.of(), Map.of(), Map.of(), Set.of());

    /** Returns the report after a heartbeat. It keeps only tasks that exist, which limits its size. */
    OffsetReport updated(StreamsGroupHeartbeatRequest request, int version, Predicate<TaskId> exists) {
        Map<TaskId, Long> newOffsets = parse(request.taskOffsets(), offsets, exists);
        Map<TaskId, Long> unmoved = new HashMap<>(advancedMs);
        unmoved.keySet().removeIf(task -> !Objects.equals(offsets.get(task), newOffsets.get(task)));
        return new OffsetReport(
                version > 0, newOffsets, parse(request.taskEndOffsets(), ends, exists), unmoved, stalled);
    }

    /** Returns the report with the clocks of these warm-ups running. */
    OffsetReport watching(Set<TaskId> warmups, long nowMs, long stallMs) {
        Map<TaskId, Long> since = new HashMap<>();
        Set<TaskId> late = new HashSet<>();
        for (TaskId task : warmups) {
            long advanced = advancedMs.getOrDefault(task, nowMs);
            since.put(task, advanced);
            if (nowMs - advanced >= stallMs) {
                late.add(task);
            }
        }
        return new OffsetReport(reports, offsets, ends, since, late);
    }

    /** @param measuredEnd where the partitions' leaders say that the changelogs end; null if unknown */
    Lag lag(TaskId task, @Nullable Long measuredEnd, long acceptable) {
        long offset = known(offsets.get(task));
        long end = known(ends.get(task));
        boolean restoring = offset >= 0 && end >= 0;
        if ((restoring && end - offset <= acceptable)
                || (measuredEnd != null && measuredEnd - Math.max(offset, 0) <= acceptable)) {
            return Lag.ACCEPTABLE;
        }
        if (!reports || stalled.contains(task)) {
            return Lag.UNREPORTED;
        }
        return restoring ? Lag.HIGH : Lag.UNKNOWN;
    }

    /** Returns a negative number for a sum that is missing, or that the client marks as unknown. */
    private static long known(@Nullable Long sum) {
        return sum == null || sum == Long.MAX_VALUE ? -1 : sum;
    }

    private static Map<TaskId, Long> parse(
            @Nullable List<TaskOffset> sent, Map<TaskId, Long> before, Predicate<TaskId> exists) {
        if (sent == null) {
            return before;
        }
        Map<TaskId, Long> sums = new TreeMap<>();
        for (TaskOffset entry : sent) {
            TaskId task = new TaskId(entry.subtopologyId(), entry.partition());
            CoordinatorException.require(
                    !exists.test(task) || sums.put(task, entry.offset()) == null,
                    "The task offsets must not name a task twice.");
        }
        return Collections.unmodifiableMap(sums);
    }
}
