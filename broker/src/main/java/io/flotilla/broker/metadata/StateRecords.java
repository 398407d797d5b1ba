package io.flotilla.broker.metadata;

import io.flotilla.wire.message.ClusterDisksStateRecord;
import io.flotilla.wire.message.ClusterTopicStateRecord;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** Converts state that depends on the offsets of several earlier records to one record of a snapshot, and back. */
@NullMarked
final class StateRecords {
    private StateRecords() {}

    static ClusterDisksStateRecord of(int brokerId, Disks disks) {
        return new ClusterDisksStateRecord(
                brokerId,
                disks.lost(),
                disks.present().entrySet().stream()
                        .map(entry -> present(entry.getKey(), entry.getValue()))
                        .toList(),
                disks.away().entrySet().stream()
                        .map(entry -> away(entry.getKey(), entry.getValue()))
                        .toList());
    }

    /** Returns the topic without its configuration. */
    static ClusterTopicStateRecord of(TopicInfo topic) {
        return new ClusterTopicStateRecord(
                topic.name(),
                topic.id(),
                topic.assignments().stream().map(StateRecords::partition).toList());
    }

    static Disks disks(ClusterDisksStateRecord record) {
        TreePMap<UUID, Disks.Stay> present = TreePMap.empty();
        for (ClusterDisksStateRecord.Present directory : record.present()) {
            Disks.Absence before = new Disks.Absence(directory.sinceBefore(), directory.leftBefore());
            present = present.plus(directory.id(), new Disks.Stay(directory.since(), before));
        }
        TreePMap<UUID, Disks.Absence> away = TreePMap.empty();
        for (ClusterDisksStateRecord.Away directory : record.away()) {
            away = away.plus(directory.id(), new Disks.Absence(directory.since(), directory.left()));
        }
        return new Disks(present, away, record.lost());
    }

    static TopicInfo topic(ClusterTopicStateRecord record) {
        List<Assignment> assignments =
                record.partitions().stream().map(StateRecords::assignment).toList();
        return new TopicInfo(record.name(), record.topicId(), TreePVector.from(assignments), TreePMap.empty());
    }

    private static ClusterDisksStateRecord.Present present(UUID id, Disks.Stay stay) {
        return new ClusterDisksStateRecord.Present(
                id, stay.since(), stay.before().since(), stay.before().left());
    }

    private static ClusterDisksStateRecord.Away away(UUID id, Disks.Absence absence) {
        return new ClusterDisksStateRecord.Away(id, absence.since(), absence.left());
    }

    private static ClusterTopicStateRecord.Partition partition(Assignment assignment) {
        boolean isOriginal = assignment.equals(Assignment.original(assignment.replicas(), assignment.offset()));
        return new ClusterTopicStateRecord.Partition(
                assignment.replicas(), assignment.offset(), isOriginal ? null : history(assignment));
    }

    private static ClusterTopicStateRecord.History history(Assignment assignment) {
        return ClusterTopicStateRecord.History.builder()
                .adding(assignment.adding())
                .removing(assignment.removing())
                .leaving(assignment.leaving())
                .reachedReplicas(assignment.reached().replicas())
                .reachedOffset(assignment.reached().offset())
                .reachedUntil(assignment.reached().until())
                .foundingReplicas(assignment.founding().replicas())
                .foundingOffset(assignment.founding().offset())
                .faithful(assignment.founding().faithful())
                .recoveryTerm(assignment.recoveryTerm())
                .build();
    }

    private static Assignment assignment(ClusterTopicStateRecord.Partition partition) {
        ClusterTopicStateRecord.History history = partition.history();
        if (history == null) {
            return Assignment.original(partition.replicas(), partition.offset());
        }
        return new Assignment(
                List.copyOf(partition.replicas()),
                List.copyOf(history.adding()),
                List.copyOf(history.removing()),
                List.copyOf(history.leaving()),
                partition.offset(),
                new Assignment.Reached(
                        List.copyOf(history.reachedReplicas()), history.reachedOffset(), history.reachedUntil()),
                new Assignment.Founding(
                        List.copyOf(history.foundingReplicas()),
                        history.foundingOffset(),
                        List.copyOf(history.faithful())),
                history.recoveryTerm());
    }
}
