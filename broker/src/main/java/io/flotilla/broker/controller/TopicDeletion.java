package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.Identifiers;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.MirrorTopic;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicInfo;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Deletes topics, by name or by id. Made for one request. */
final class TopicDeletion {
    private final MetadataState state;
    private final boolean enabled;
    private final boolean hasObjectStore;
    private final Permissions permissions;
    private final boolean mayDeleteAll;
    private final List<MachineRecord> records = new ArrayList<>();
    private final Set<UUID> deleted = new HashSet<>();

    TopicDeletion(MetadataState state, BrokerConfig config, Permissions permissions) {
        this.permissions = permissions;
        this.mayDeleteAll = permissions.hasOnCluster(Operation.DELETE);
        this.state = state;
        this.hasObjectStore = config.get(RemoteStorageProperties.ENABLE);
        this.enabled = config.get(BrokerProperties.DELETE_TOPICS);
    }

    Outcome<DeleteTopicsResponse> delete(DeleteTopicsRequest request, MutationQuota quota) {
        List<DeleteTopicsResponse.Topic> results = new ArrayList<>();
        for (String name : request.topicNames()) {
            results.add(deleteOrRefuse(name, Message.ZERO_UUID, quota));
        }
        for (DeleteTopicsRequest.Topic topic : request.topics()) {
            results.add(deleteOrRefuse(topic.name(), topic.topicId(), quota));
        }
        return new Outcome<>(
                records,
                DeleteTopicsResponse.builder()
                        .throttleTimeMs(quota.throttleTimeMs())
                        .responses(results)
                        .build());
    }

    private DeleteTopicsResponse.Topic deleteOrRefuse(String name, UUID id, MutationQuota quota) {
        var result = DeleteTopicsResponse.Topic.builder().name(name).topicId(id);
        try {
            TopicInfo topic = find(name, id);
            if (!deleted.add(topic.id())) {
                throw Duplicates.refusal("topic " + topic.name());
            }
            Refusal.unlessWithin(quota, topic.partitions());
            records.add(RecordType.encode(new ClusterTopicRemovalRecord(topic.id())));
            if (mayHaveObjects(topic)) {
                records.add(RecordType.encode(new ClusterRemoteDeletionRecord(topic.id(), false)));
            }
            return result.name(topic.name()).topicId(topic.id()).build();
        } catch (Refusal refusal) {
            return result.errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build();
        }
    }

    /** A topic that is not tiered now may have been a moment ago. */
    private boolean mayHaveObjects(TopicInfo topic) {
        String tiered = topic.configs().getOrDefault(TopicProperties.REMOTE_STORAGE.name(), "false");
        return state.features.formatVersion() >= 3 && (hasObjectStore || Boolean.parseBoolean(tiered.trim()));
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
                    ? new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "No topic has the id " + Identifiers.text(id))
                    : new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + name + "' does not exist");
        }
        require(Operation.DELETE, topic.name());
        // The source still has the schemas of a mirror.
        MirrorTopic mirror = state.mirrors.topic(topic.id());
        if (SchemasTopic.isReserved(topic, state.featureSupport.values())
                && (mirror == null || !mirror.stage().copies())) {
            throw new Refusal(ErrorCode.POLICY_VIOLATION, SchemasTopic.RESERVED + ", and cannot be deleted");
        }
        if (DeletionProtection.isOn(topic.configs())) {
            throw new Refusal(ErrorCode.POLICY_VIOLATION, DeletionProtection.refusal(topic.name()));
        }
        return topic;
    }

    private void require(Operation operation, String topic) {
        if (!mayDeleteAll && !permissions.check(operation, ResourceType.TOPIC, topic)) {
            throw new Refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.TOPIC_AUTHORIZATION_FAILED.message());
        }
    }
}
