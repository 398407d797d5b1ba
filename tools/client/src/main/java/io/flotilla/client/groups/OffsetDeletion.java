package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group.Progress;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DeleteShareGroupOffsetsResponse;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.OffsetDeleteResponse;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The deletion of a group's offsets in one topic: planned, but not yet done. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class OffsetDeletion {
    private static final String SUBSCRIBED = "its members still subscribe to the topic; unsubscribe or stop them first";
    private static final String OCCUPIED = "it has members; stop them first";

    private final KafkaClient client;
    private final Group group;
    private final String topic;

    /** The partitions of the topic in which the group has an offset. */
    private final List<Progress> committed;

    private OffsetDeletion(KafkaClient client, Group group, String topic) {
        this.client = client;
        this.group = group;
        this.topic = topic;
        this.committed = group.partitions().stream()
                .filter(progress -> progress.partition().topic().equals(topic) && progress.offset() != null)
                .toList();
    }

    /** Fails if the group has no offset in the topic, or if a member reads it. */
    public static OffsetDeletion plan(KafkaClient client, Group group, String topic) {
        OffsetDeletion deletion = new OffsetDeletion(client, group, topic);
        if (deletion.committed.isEmpty()) {
            throw ClientException.fatal("group " + group.id() + " has no offsets in topic " + topic
                    + "; `flotilla group describe` shows its topics");
        }
        if (!unreadTopics(group).contains(topic)) {
            throw ClientException.fatal(deletion.doing() + ": " + SUBSCRIBED);
        }
        return deletion;
    }

    /** The topics in which a group has offsets, but of which no member has a partition, in order. */
    public static List<String> unreadTopics(Group group) {
        Set<String> assigned = group.partitions().stream()
                .filter(progress -> !progress.members().isEmpty())
                .map(progress -> progress.partition().topic())
                .collect(Collectors.toSet());
        return group.partitions().stream()
                .filter(progress -> progress.offset() != null)
                .map(progress -> progress.partition().topic())
                .filter(topic -> !assigned.contains(topic))
                .distinct()
                .toList();
    }

    /** The group as it was when this deletion was planned. */
    public Group group() {
        return group;
    }

    public String topic() {
        return topic;
    }

    /** Whether the coordinator will refuse: as in Kafka, a share group must have no members at all. */
    public boolean awaitsEmptyGroup() {
        return group.type() == GroupType.SHARE && !group.members().isEmpty();
    }

    /** Harmless if the coordinator will refuse. */
    public Preview preview() {
        if (awaitsEmptyGroup()) {
            return Preview.HARMLESS;
        }
        List<Long> lags =
                committed.stream().map(Progress::lag).filter(Objects::nonNull).toList();
        String unread = lags.size() < committed.size()
                ? ""
                : ", where it has " + Preview.records(lags.stream().reduce(0L, Long::sum)) + " left to read";
        return Preview.of("Group %s loses its offsets in %s of topic %s%s."
                        .formatted(group.id(), Amounts.count(committed.size(), "partition"), topic, unread))
                .withNote("Members that read the topic later start as a new group, and so skip or repeat records.");
    }

    /** Deletes the offsets. The coordinator refuses if a member subscribes to the topic, even one that is paused. */
    public void apply() {
        client.retry(() -> {
            int coordinator = client.coordinator(group.id());
            if (group.type() == GroupType.SHARE) {
                deleteShareOffsets(coordinator);
            } else {
                deleteCommittedOffsets(coordinator);
            }
        });
    }

    private void deleteCommittedOffsets(int coordinator) {
        List<OffsetDeleteRequest.Partition> partitions = committed.stream()
                .map(progress ->
                        new OffsetDeleteRequest.Partition(progress.partition().partition()))
                .toList();
        OffsetDeleteResponse response = client.call(
                coordinator,
                new OffsetDeleteRequest(group.id(), List.of(new OffsetDeleteRequest.Topic(topic, partitions))));
        check(response.errorCode(), null);
        response.topics().forEach(result -> result.partitions().forEach(each -> check(each.errorCode(), null)));
    }

    private void deleteShareOffsets(int coordinator) {
        DeleteShareGroupOffsetsResponse response = client.call(
                coordinator,
                new DeleteShareGroupOffsetsRequest(
                        group.id(), List.of(new DeleteShareGroupOffsetsRequest.Topic(topic))));
        check(response.errorCode(), response.errorMessage());
        response.responses().forEach(result -> check(result.errorCode(), result.errorMessage()));
    }

    private void check(short code, @Nullable String message) {
        String detail = switch (ErrorCode.of(code)) {
            case GROUP_SUBSCRIBED_TO_TOPIC -> SUBSCRIBED;
            case NON_EMPTY_GROUP -> OCCUPIED;
            default -> message;
        };
        client.check(code, doing(), detail, Operation.DELETE.onGroup(group.id()), Operation.READ.onTopic(topic));
    }

    private String doing() {
        return "deleting the offsets of group " + group.id() + " in topic " + topic;
    }
}
