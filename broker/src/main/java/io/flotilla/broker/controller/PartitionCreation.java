package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.budget.ReplicaCapacity;
import io.flotilla.broker.controller.rules.Duplicates;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.controller.rules.TopicPolicy;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.DerivedSettings;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.Counts;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterPartitionsRecord;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Adds partitions to topics. Made for one request. */
final class PartitionCreation {
    private final MetadataState state;
    private final ReplicaCapacity capacity;
    private final PartitionPlanner planner;
    private final TopicPolicy policy;
    private final List<MachineRecord> records = new ArrayList<>();

    PartitionCreation(
            MetadataState state,
            BrokerConfig config,
            ConfigLayers layers,
            Liveness liveness,
            TopicPolicy policy,
            Growth growth) {
        this.state = state;
        this.capacity = new ReplicaCapacity(state, config, growth);
        this.planner = new PartitionPlanner(state, config, layers, liveness);
        this.policy = policy;
    }

    Outcome<CreatePartitionsResponse> create(CreatePartitionsRequest request, MutationQuota quota) {
        Set<String> repeated = Duplicates.in(request.topics(), CreatePartitionsRequest.Topic::name);
        List<CreatePartitionsResponse.Topic> results = new ArrayList<>();
        for (CreatePartitionsRequest.Topic topic : request.topics()) {
            if (!repeated.contains(topic.name())) {
                results.add(createOrRefuse(topic, request.validateOnly() ? MutationQuota.unlimited() : quota));
            }
        }
        for (String name : repeated) {
            results.add(refused(name, Duplicates.refusal("topic " + name)));
        }
        return new Outcome<>(
                request.validateOnly() ? List.of() : records,
                CreatePartitionsResponse.builder()
                        .throttleTimeMs(quota.throttleTimeMs())
                        .results(results)
                        .build());
    }

    private CreatePartitionsResponse.Topic createOrRefuse(CreatePartitionsRequest.Topic topic, MutationQuota quota) {
        try {
            TopicInfo existing = state.topicsByName.get(topic.name());
            if (existing == null) {
                throw new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + topic.name() + "' does not exist");
            }
            if (existing.kind().followsSource()) {
                throw new Refusal(ErrorCode.INVALID_PARTITIONS, DerivedSettings.refusal(topic.name()));
            }
            MirrorTopic mirror = state.mirrors.topic(existing.id());
            if (mirror != null && mirror.stage() != MirrorStage.PROMOTED) {
                throw new Refusal(
                        ErrorCode.POLICY_VIOLATION,
                        "Topic '%s' is a mirror of link %s; add the partitions at the source, or promote the topic first"
                                .formatted(topic.name(), mirror.link()));
            }
            checkCount(existing, topic);
            TopicPolicy.Approval approval = policy.checkPartitions(existing, topic.count());
            List<List<Integer>> added = plan(existing, topic);
            capacity.admit(added);
            Refusal.unlessWithin(quota, added.size());
            approval.accept();
            records.add(RecordType.encode(new ClusterPartitionsRecord(
                    existing.id(),
                    existing.partitions(),
                    added.stream().map(ClusterPartitionsRecord.Partition::new).toList())));
            if (topic.assignments() != null) {
                records.addAll(Pins.pin(state, existing.id(), existing.partitions(), added.size()));
            }
            return CreatePartitionsResponse.Topic.builder().name(topic.name()).build();
        } catch (Refusal refusal) {
            return refused(topic.name(), refusal);
        }
    }

    private void checkCount(TopicInfo existing, CreatePartitionsRequest.Topic topic) {
        if (existing.internal()) {
            // What is kept there is found by a hash over their number: groups would lose sight of their offsets.
            throw new Refusal(
                    ErrorCode.INVALID_PARTITIONS,
                    "The number of partitions of the internal topic '" + existing.name() + "' cannot change");
        }
        if (SchemasTopic.isReserved(existing, state.featureSupport.values())) {
            throw new Refusal(ErrorCode.INVALID_PARTITIONS, SchemasTopic.RESERVED + ", and must keep one partition");
        }
        if (topic.count() <= existing.partitions()) {
            throw new Refusal(
                    ErrorCode.INVALID_PARTITIONS,
                    "Topic '%s' has %s; the new number must be larger, not %d"
                            .formatted(topic.name(), Counts.of(existing.partitions(), "partition"), topic.count()));
        }
    }

    private List<List<Integer>> plan(TopicInfo existing, CreatePartitionsRequest.Topic topic) {
        int more = topic.count() - existing.partitions();
        if (topic.assignments() == null) {
            int factor = existing.targets().get(0).size();
            planner.requireUncordoned(factor);
            return planner.place(existing.targets(), more, factor, existing.configs());
        }
        if (topic.assignments().size() != more) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "%s would be added, but the request has %s"
                            .formatted(
                                    Counts.of(more, "partition"),
                                    Counts.of(topic.assignments().size(), "replica assignment")));
        }
        return planner.assign(
                existing.targets(),
                topic.assignments().stream()
                        .map(CreatePartitionsRequest.Assignment::brokerIds)
                        .toList());
    }

    private static CreatePartitionsResponse.Topic refused(String name, Refusal refusal) {
        return CreatePartitionsResponse.Topic.builder()
                .name(name)
                .errorCode(refusal.code())
                .errorMessage(refusal.getMessage())
                .build();
    }
}
