package io.flotilla.broker.group.streams;

import io.flotilla.broker.config.GroupConfig.TaskPlacement;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.streams.topology.Lag;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members' warm-ups, and calls for a new assignment when one is over. The warm-ups themselves are part of the stored
 * target assignment, so a new coordinator continues them.
 */
record WarmupWatch(GroupNotes notes, ChangelogEnds changelogs, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(WarmupWatch.class);

    /** A task moves anyway once its warm-up has not advanced for so many intervals between reports. */
    private static final int STALLED_INTERVALS = 5;

    /** Takes the offsets of a heartbeat. Call it before the assignment, which reads them. */
    void report(
            Change<Application, ?, TaskCopy> change,
            StreamsGroupHeartbeatRequest request,
            int version,
            TaskPlacement config,
            MetadataImage image) {
        Roster<Application, ?, TaskCopy> group = change.group();
        String memberId = request.memberId();
        TaskLags lags = notes.of(group.id()).lags;
        Set<TaskId> warmups = TaskCopy.tasks(group.target(memberId), TaskCopy.Role.WARMUP);
        long now = clock.millis();
        OffsetReport before =
                request.memberEpoch() == HeartbeatRequests.JOIN ? OffsetReport.NONE : lags.report(memberId);
        OffsetReport report = before.updated(request, version, task -> exists(task, group.state(), image))
                .watching(warmups, now, (long) STALLED_INTERVALS * config.offsetIntervalMs());
        lags.put(memberId, report);
        if (warmups.isEmpty() || group.epoch() > group.targetEpoch()) {
            return;
        }
        Lag.Table table = lags.table(now, config.acceptableLag());
        if (config.warmups() == 0
                || warmups.stream().anyMatch(task -> table.of(memberId, task).endsWarmup())) {
            change.requireAssignment();
        }
        if (!report.stalled().isEmpty()) {
            change.onFinish(() -> LOG.warn(
                    "group {}: the warm-up of {} on member {} does not advance; moving without it",
                    group.id(),
                    report.stalled(),
                    memberId));
        }
    }

    /** Measures the changelogs while the member warms up or tasks may be about to move. */
    void measure(Roster<Application, ?, TaskCopy> group, String memberId, Topology topology, MetadataImage image) {
        boolean needed = group.epoch() > group.targetEpoch()
                || group.target(memberId).stream().anyMatch(copy -> copy.role() == TaskCopy.Role.WARMUP);
        if (needed && group.state().isReady()) {
            notes.of(group.id()).lags.measure(clock.millis(), () -> changelogs.ofTasks(topology, image));
        }
    }

    private static boolean exists(TaskId task, Application application, MetadataImage image) {
        Topology topology = application.topology();
        return topology != null
                && task.partition() >= 0
                && topology.inputs(task.subtopology()).stream()
                        .anyMatch(topic -> task.partition() < Application.partitions(image, topic));
    }
}
