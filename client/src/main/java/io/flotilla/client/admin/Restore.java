package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListSavedTopicsResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Restores saved topics and their groups' offsets. Every step can be repeated. Throws {@link ClientException}. For one thread. */
@NullMarked
public final class Restore {
    private final KafkaClient client;
    private final short replicationFactor;
    private final boolean dryRun;

    /**
     * A topic as it was restored, or would be.
     *
     * @param existed whether an earlier run had created it
     * @param groups those with saved offsets in it
     * @param activeGroups those whose offsets were left alone, because they have members
     */
    public record Result(
            String topic,
            boolean existed,
            List<RestoreTopicResponse.Partition> partitions,
            List<String> groups,
            List<String> activeGroups) {}

    /** @param replicationFactor null for that of the saved topics */
    public Restore(KafkaClient client, @Nullable Short replicationFactor, boolean dryRun) {
        this.client = client;
        this.replicationFactor = replicationFactor == null ? -1 : replicationFactor;
        this.dryRun = dryRun;
    }

    /** Creates the topic, waits for its leaders, and commits the saved offsets where a group has none yet. */
    public Result run(ListSavedTopicsResponse.Topic saved) {
        RestoreTopicRequest request =
                new RestoreTopicRequest(saved.name(), saved.clusterId(), saved.topicId(), replicationFactor, dryRun);
        RestoreTopicResponse restored = client.retrying(() -> {
            RestoreTopicResponse response = client.call(request, RestoreTopicResponse.class);
            client.check(
                    response.errorCode(),
                    "restoring topic " + saved.name(),
                    response.errorMessage(),
                    Operation.ALTER.onCluster());
            return response;
        });
        SortedMap<String, Map<TopicPartition, Offset>> groups = new TreeMap<>();
        restored.offsets().forEach(offset -> groups.computeIfAbsent(offset.group(), group -> new HashMap<>())
                .put(new TopicPartition(saved.name(), offset.partition()), offset));
        List<String> active = new ArrayList<>();
        if (!dryRun) {
            TopicDirectory directory = new TopicDirectory(List.of(client.topic(saved.name(), false)));
            groups.forEach((group, offsets) -> {
                if (!commit(group, offsets, directory)) {
                    active.add(group);
                }
            });
        }
        return new Result(
                saved.name(), restored.existed(), restored.partitions(), List.copyOf(groups.keySet()), active);
    }

    /** Returns false if the group lacks offsets but has members, which alone may commit. */
    private boolean commit(String group, Map<TopicPartition, Offset> saved, TopicDirectory directory) {
        try {
            client.retry(() -> {
                CommittedOffsets coordinator = new CommittedOffsets(client, client.coordinator(group));
                Map<TopicPartition, Long> missing = new TreeMap<>();
                saved.forEach((partition, offset) -> missing.put(partition, offset.offset()));
                coordinator
                        .read(group, List.copyOf(missing.keySet()), directory)
                        .keySet()
                        .forEach(missing::remove);
                if (!missing.isEmpty()) {
                    coordinator.commit(
                            group,
                            -1,
                            "",
                            missing,
                            partition ->
                                    Objects.requireNonNull(saved.get(partition)).metadata(),
                            directory);
                }
            });
            return true;
        } catch (ClientException e) {
            if (e.error() == ErrorCode.UNKNOWN_MEMBER_ID) {
                return false;
            }
            throw e;
        }
    }
}
