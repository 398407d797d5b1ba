package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.rules.Duplicates;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.text.Uuids;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Deletes topics, by name or by id. Made for one request. */
final class TopicDeletion {
    private final MetadataState state;
    private final boolean enabled;
    private final boolean hasObjectStore;
    private final ConfigLayers layers;
    private final Permissions permissions;
    private final boolean mayDeleteAll;
    private final List<MachineRecord> records = new ArrayList<>();
    private final Set<DeleteTopicsRequest.Topic> repeated = new HashSet<>();
    private final Set<UUID> removed = new HashSet<>();

    TopicDeletion(MetadataState state, BrokerConfig config, ConfigLayers layers, Permissions permissions) {
        this.permissions = permissions;
        this.mayDeleteAll = permissions.hasOnCluster(Operation.DELETE);
        this.state = state;
        this.hasObjectStore = config.get(RemoteStorageProperties.ENABLE);
        this.layers = layers;
        this.enabled = config.get(BrokerProperties.DELETE_TOPICS);
    }

    Outcome<DeleteTopicsResponse> delete(DeleteTopicsRequest request, MutationQuota quota) {
        List<DeleteTopicsRequest.Topic> asked = new ArrayList<>(request.topics());
        request.topicNames().forEach(name -> asked.add(new DeleteTopicsRequest.Topic(name, Message.ZERO_UUID)));
        repeated.addAll(Duplicates.in(asked, topic -> topic));
        List<DeleteTopicsResponse.Topic> results = new ArrayList<>();
        Set<DeleteTopicsRequest.Topic> distinct = new LinkedHashSet<>(asked);
        for (DeleteTopicsRequest.Topic topic : distinct) {
            results.add(deleteOrRefuse(topic, distinct, quota));
        }
        return new Outcome<>(
                records,
                DeleteTopicsResponse.builder()
                        .throttleTimeMs(quota.throttleTimeMs())
                        .responses(results)
                        .build());
    }

    /** Keeps a topic that the request names twice, by name or by id: the client sees an error, and must be able to trust it. */
    private DeleteTopicsResponse.Topic deleteOrRefuse(
            DeleteTopicsRequest.Topic asked, Set<DeleteTopicsRequest.Topic> all, MutationQuota quota) {
        var result = DeleteTopicsResponse.Topic.builder().name(asked.name()).topicId(asked.topicId());
        try {
            if (repeated.contains(asked)) {
                throw Duplicates.refusal(
                        "topic " + (asked.name() == null ? Uuids.text(asked.topicId()) : asked.name()));
            }
            TopicInfo topic = find(asked.name(), asked.topicId());
            if (mayDeleteAll || permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                result.name(topic.name());
            }
            checkDeletable(topic, false);
            result.name(topic.name()).topicId(topic.id());
            if (all.contains(new DeleteTopicsRequest.Topic(topic.name(), Message.ZERO_UUID))
                    && all.contains(new DeleteTopicsRequest.Topic(null, topic.id()))) {
                throw Duplicates.refusal("topic " + topic.name());
            }
            Refusal.unlessWithin(quota, topic.partitions());
            removeWithDeadLetters(topic);
            return result.build();
        } catch (Refusal refusal) {
            return result.errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build();
        }
    }

    /** Returns the records that delete a topic whose name a mirror takes in the same batch, or throws {@link Refusal}. */
    List<MachineRecord> beforeRecopy(UUID id) {
        TopicInfo topic = find(null, id);
        checkDeletable(topic, true);
        remove(topic);
        return records;
    }

    /** Built-in dead-letter topics go with their source, or the readers of the next topic with its name would see its records. */
    private void removeWithDeadLetters(TopicInfo topic) {
        remove(topic);
        state.followersOf(topic.name()).forEach(this::removeWithDeadLetters);
    }

    private void remove(TopicInfo topic) {
        if (!removed.add(topic.id())) {
            return;
        }
        records.add(RecordType.encode(new ClusterTopicRemovalRecord(topic.id())));
        if (mayHaveObjects(topic)) {
            records.add(RecordType.encode(
                    new ClusterRemoteDeletionRecord(topic.id(), false, keepsObjects(topic), Message.ZERO_UUID)));
        }
    }

    private boolean keepsObjects(TopicInfo topic) {
        return Tiering.of(topic.configs(), layers).delaysDeletion();
    }

    /** A topic that is not tiered now may have been a moment ago. */
    private boolean mayHaveObjects(TopicInfo topic) {
        String tiered = topic.configs().getOrDefault(TopicProperties.REMOTE_STORAGE.name(), "false");
        return hasObjectStore || Boolean.parseBoolean(tiered.trim());
    }

    private TopicInfo find(String name, UUID id) {
        if (!enabled) {
            throw new Refusal(
                    ErrorCode.TOPIC_DELETION_DISABLED,
                    "Topics cannot be deleted: " + BrokerProperties.DELETE_TOPICS.name() + " is false");
        }
        boolean byId = !id.equals(Message.ZERO_UUID);
        if (byId == (name != null)) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "Give either the name or the id of a topic");
        }
        if (!byId) {
            // First, so that the error does not tell whether the topic exists.
            require(Operation.DESCRIBE, name);
        }
        TopicInfo topic = byId ? state.topicsById.get(id) : state.topicsByName.get(name);
        if (topic == null) {
            throw byId
                    ? new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "No topic has the id " + Uuids.text(id))
                    : new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + name + "' does not exist");
        }
        return topic;
    }

    private void checkDeletable(TopicInfo topic, boolean recopied) {
        // DELETE on a built-in dead-letter topic is only a redrive's right to trim it.
        String source = TopicKind.ownerOf(topic.name());
        require(Operation.DELETE, source);
        // The source still has the schemas of a mirror.
        MirrorTopic mirror = state.mirrors.topic(topic.id());
        if (SchemasTopic.isReserved(topic, state.featureSupport.values())
                && !recopied
                && (mirror == null || !mirror.stage().copies())) {
            throw new Refusal(ErrorCode.POLICY_VIOLATION, SchemasTopic.RESERVED + ", and cannot be deleted");
        }
        checkUnprotected(topic);
        checkUnprotected(state.topicsByName.getOrDefault(source, topic));
    }

    private static void checkUnprotected(TopicInfo topic) {
        if (DeletionProtection.isOn(topic.configs())) {
            throw new Refusal(ErrorCode.POLICY_VIOLATION, DeletionProtection.refusal(topic.name()));
        }
    }

    private void require(Operation operation, String topic) {
        if (!mayDeleteAll && !permissions.check(operation, ResourceType.TOPIC, topic)) {
            throw new Refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.TOPIC_AUTHORIZATION_FAILED.message());
        }
    }
}
